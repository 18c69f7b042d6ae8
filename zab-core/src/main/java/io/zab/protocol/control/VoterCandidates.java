package io.zab.protocol.control;

import io.zab.PeerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node from becoming a voter unless it can apply the log. A voter that lacks a state machine stops when it
 * reaches a record for it, and two such voters of three would take the quorum with them.
 *
 * <p>A listening observer announces its state machines each time it becomes ready, that is, once it has applied the
 * leader's log. The leader adds it only if it has announced all of the leader's own, in at least the same version. That
 * covers every version that the current voters have activated or may still activate. A version that needs a request is
 * required only once it is active, because a connected observer without it prevents its activation.
 */
final class VoterCandidates {
    private final PeerId self;
    private final MachineView unnamed;
    private final List<MountVersion> own;
    /** What each peer has announced, by mount id. Only the ids in {@link #own} are kept. */
    private final Map<PeerId, Map<Integer, MountVersion>> announced = new LinkedHashMap<>();

    /** The version that suffices, by mount id, where that is lower than this node's own. */
    private final Map<Integer, Integer> sufficient = new LinkedHashMap<>();

    private boolean announcing;
    private long announcedAt;

    VoterCandidates(PeerId self, List<MountVersion> mounts, MachineView unnamed) {
        this.unnamed = unnamed;
        this.self = self;
        this.own = new ArrayList<>(mounts);
        if (unnamed.kind().acceptsWrites()) {
            own.add(MountVersion.APPLICATION);
        }
    }

    /** Lets a lower version of a mount suffice. Of several calls, the highest version counts. */
    void require(MountVersion mount) {
        sufficient.merge(mount.id(), mount.version(), Math::max);
    }

    void onAnnouncement(PeerId peer, Announcement announcement) {
        Map<Integer, MountVersion> machines = announced.computeIfAbsent(peer, _ -> new LinkedHashMap<>());
        if (announcement instanceof Announcement.OfMount theirs
                && own.stream().anyMatch(each -> each.id() == theirs.mount().id())) {
            machines.put(theirs.mount().id(), theirs.mount());
        }
    }

    /** Forgets a peer whose link is down or whose process is new, because its next process may run other code. */
    void forget(PeerId peer) {
        announced.remove(peer);
    }

    /**
     * Returns what this node should announce now. It repeats an announcement until it has applied it.
     *
     * @param candidate whether this node is a ready, listening observer
     */
    List<MountVersion> poll(boolean candidate, long nowNanos) {
        if (!candidate || unnamed.isIncomplete()) {
            announcing = false;
            return List.of();
        }
        if (!announcing) {
            // The leader may be a new one, or may have forgotten this node.
            announcing = true;
            forget(self);
        } else if (nowNanos - announcedAt < MountActivation.REPEAT_NANOS) {
            return List.of();
        }
        announcedAt = nowNanos;
        return missingAt(self);
    }

    /** Returns why the peer cannot become a voter yet, with the remedy, or null if it can. */
    @Nullable
    String unreadyReason(PeerId peer) {
        if (unnamed.kindOf(peer) == MachineKind.INCOMPLETE) {
            return "peer " + peer + " is incomplete: it has skipped data, as its status shows. Start it with the same"
                    + " state machines as the leader";
        }
        List<MountVersion> missing = new ArrayList<>(missingAt(peer));
        if (unnamed.kind() == MachineKind.KV && !unnamed.isUsed() && unnamed.kindOf(peer) != null) {
            missing.remove(
                    MountVersion.APPLICATION); // Every server has the store, whether or not the cluster needs it.
        }
        if (missing.isEmpty()) {
            return null;
        }
        MountVersion first = missing.getFirst();
        String machine = first.id() == 0 ? "stateMachine(...)" : "version " + first.version() + " of " + first.label();
        String remedy = "Start it with the same state machines as the leader";
        return announced.containsKey(peer)
                ? "peer " + peer + " runs without " + machine + ". " + remedy
                : "peer " + peer + " has not applied the log yet. " + remedy
                        + ", and repeat the request when it is ready";
    }

    private List<MountVersion> missingAt(PeerId peer) {
        Map<Integer, MountVersion> theirs = announced.getOrDefault(peer, Collections.emptyMap());
        return own.stream()
                .map(mine -> peer.equals(self)
                        ? mine
                        : new MountVersion(mine.id(), mine.name(), sufficient.getOrDefault(mine.id(), mine.version())))
                .filter(mine -> {
                    MountVersion other = theirs.get(mine.id());
                    return other == null || !other.name().equals(mine.name()) || other.version() < mine.version();
                })
                .toList();
    }
}
