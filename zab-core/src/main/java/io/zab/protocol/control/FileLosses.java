package io.zab.protocol.control;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerStatus;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Tells all nodes which voters have lost files, and which leader could commit a write that no quorum of disks keeps. A leader
 * cannot drop a forwarded request (rule A4), so the node that would send it refuses it.
 *
 * <p>Invariant: writes are refused only if the leader or a voter linked to it has reported lost files, and the other voters
 * among those are no quorum. While they are one, a leader with lost files keeps transferring its leadership to them.
 */
final class FileLosses {
    private static final Note.FilesLost NONE = new Note.FilesLost(false, false);

    private final PeerId self;
    private final NoteLinks links;
    private final ControlEffects effects;

    /** The statements of this node and the connected ones, except {@link #NONE}. */
    private final Map<PeerId, Note.FilesLost> statements = new TreeMap<>();

    private boolean lost;
    private long transferAt;
    private int transfers;

    FileLosses(PeerId self, NoteLinks links, ControlEffects effects, long now) {
        this.self = self;
        this.links = links;
        this.effects = effects;
        this.transferAt = now;
    }

    void setLost(boolean own, PeerStatus status) {
        lost = own;
        restate(status);
    }

    void onLinkUp(PeerId peer, PeerStatus status) {
        record(peer, NONE);
        if (statements.containsKey(self)) {
            links.send(peer, statementOf(self));
        }
        restate(status);
    }

    void onLinkDown(PeerId peer, PeerStatus status) {
        record(peer, NONE);
        restate(status);
    }

    void onNote(PeerId from, long link, Note.FilesLost note, PeerStatus status) {
        links.ifCurrent(from, link, _ -> record(from, note));
        restate(status);
    }

    /** Follows changes of the voters and of the role. */
    void advance(PeerStatus status, long now) {
        restate(status);
        if (status.role() != Role.LEADING || !status.established()) {
            transferAt =
                    now + Control.REPEAT_NANOS; // The transfer or election that makes this node the leader ends first.
        } else if (lost && !losesWrites(self) && now - transferAt >= 0) {
            transferAt = now + Control.REPEAT_NANOS;
            transfer(status);
        }
    }

    /** Takes the targets in turn, because one may be unfit to lead, or hand the leadership back. */
    private void transfer(PeerStatus status) {
        List<PeerId> targets = status.peers().stream()
                .filter(other -> other.upToDate() && isIntact(other.peer(), status))
                .map(PeerStatus.Other::peer)
                .toList();
        if (!targets.isEmpty()) {
            effects.decideTransfer(targets.get(Math.floorMod(transfers++, targets.size())), failure -> {
                if (failure != null) {
                    effects.warnRateLimited("lost-leader", "this node has lost files, but still leads: " + failure);
                }
            });
        }
    }

    /** Passes on a change of this node's statement. */
    private void restate(PeerStatus status) {
        if (!lost && statements.isEmpty()) {
            return;
        }
        PeerMembers members = status.members();
        var own = new Note.FilesLost(
                lost, lacksQuorum(members.voters(), status) || lacksQuorum(members.pendingVoters(), status));
        if (!own.equals(statementOf(self))) {
            record(self, own);
            links.sendToAll(own);
        }
    }

    /** Without a loss, too few voters are an outage, which writes wait out. */
    private boolean lacksQuorum(Set<PeerId> voters, PeerStatus status) {
        long intact = voters.stream().filter(voter -> isIntact(voter, status)).count();
        return voters.stream().anyMatch(this::hasLost) && intact <= voters.size() / 2;
    }

    /** A directory that replaces a lost one has no vote until the leader has registered it. */
    private boolean isIntact(PeerId voter, PeerStatus status) {
        return !hasLost(voter)
                && (voter.equals(self) || links.to(voter) != null)
                && status.peers().stream().noneMatch(other -> other.peer().equals(voter) && !other.voter());
    }

    private boolean hasLost(PeerId node) {
        return node.equals(self) ? lost : statementOf(node).own();
    }

    private void record(PeerId node, Note.FilesLost statement) {
        boolean changes = statement.quorum() != losesWrites(node);
        if (statement.equals(NONE)) {
            statements.remove(node);
        } else {
            statements.put(node, statement);
        }
        if (changes) {
            effects.refuseWritesTo(nodesWhere(this::losesWrites));
        }
    }

    private Note.FilesLost statementOf(PeerId node) {
        return statements.getOrDefault(node, NONE);
    }

    Set<PeerId> nodesWithLosses() {
        return nodesWhere(this::hasLost);
    }

    private Set<PeerId> nodesWhere(Predicate<PeerId> condition) {
        return statements.isEmpty()
                ? Collections.emptySortedSet()
                : statements.keySet().stream().filter(condition).collect(Collectors.toCollection(TreeSet::new));
    }

    boolean losesWrites(PeerId leader) {
        return statementOf(leader).quorum();
    }
}
