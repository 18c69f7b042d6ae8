package io.zab.protocol.control;

import io.zab.PeerId;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.control.Note.FilesLost.Extent;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Tells all nodes which leader could commit a write that no disk keeps. A leader cannot drop a forwarded request (rule A4), so
 * the node that would send it refuses it.
 *
 * <p>Invariant: writes are refused only if the leader and a whole quorum have reported that their files are lost. Otherwise an
 * intact voter holds each committed write, and one voter's loss must not stop the others.
 */
final class FileLosses {
    private final PeerId self;
    private final NoteLinks links;

    /** This node and the connected ones, if they have lost files. */
    private final Map<PeerId, Extent> losses = new TreeMap<>();

    FileLosses(PeerId self, NoteLinks links) {
        this.self = self;
        this.links = links;
    }

    /** Reports the state of this node's files, and passes a change on. */
    void update(boolean lost, PeerMembers members) {
        Extent own = !lost ? Extent.NONE : isQuorumLost(members) ? Extent.QUORUM : Extent.SENDER;
        if (own != extentAt(self)) {
            record(self, own);
            links.sendToAll(new Note.FilesLost(own));
        }
    }

    private boolean isQuorumLost(PeerMembers members) {
        return isMajorityLost(members.voters())
                && (members.pendingVoters().isEmpty() || isMajorityLost(members.pendingVoters()));
    }

    private boolean isMajorityLost(Set<PeerId> voters) {
        long lost = voters.stream()
                .filter(voter -> voter.equals(self) || losses.containsKey(voter))
                .count();
        return lost > voters.size() / 2;
    }

    void onLinkUp(PeerId peer) {
        losses.remove(peer);
        if (hasOwn()) {
            links.send(peer, new Note.FilesLost(extentAt(self)));
        }
    }

    void onLinkDown(PeerId peer) {
        losses.remove(peer);
    }

    void onNote(PeerId from, long link, Note.FilesLost note) {
        NoteLinks.Link current = links.to(from);
        if (current != null && current.number == link) {
            record(from, note.extent());
        }
    }

    private void record(PeerId node, Extent extent) {
        if (extent == Extent.NONE) {
            losses.remove(node);
        } else {
            losses.put(node, extent);
        }
    }

    private Extent extentAt(PeerId node) {
        return losses.getOrDefault(node, Extent.NONE);
    }

    boolean hasOwn() {
        return losses.containsKey(self);
    }

    boolean losesWrites(PeerId leader) {
        return !losses.isEmpty() && extentAt(leader) == Extent.QUORUM;
    }
}
