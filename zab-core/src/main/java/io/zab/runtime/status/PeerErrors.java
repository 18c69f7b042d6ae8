package io.zab.runtime.status;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.concurrent.Pinned;
import io.zab.message.Message;
import io.zab.protocol.PeerStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Records why each other peer is unreachable and, on a leader, why it was rejected. Thread-safe. */
public final class PeerErrors {
    /** The most errors to keep of peers that are not voters, such as a stream of refused observers. */
    private static final int STRANGERS_MAX = 16;

    /** A refused process that is still running connects again well within this time. */
    private static final long REFUSAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private record Refusal(String reason, long atNanos) {}

    private record Rejected(Message.Rejection reason, String why) {}

    private final Set<PeerId> linked = new TreeSet<>();
    /** In the order of their first error. */
    private final Map<PeerId, String> links = new LinkedHashMap<>();

    private @Nullable String unidentifiedError;

    /** The last refusals by this node's transport, oldest first. */
    private final Map<PeerId, Refusal> refusals = new LinkedHashMap<>();

    /** The other voters, as of the last published status. */
    private List<PeerStatus.Other> voters = List.of();

    /** On a leader: the peers that it rejected and that have not had a session since. */
    private final Map<PeerId, Rejected> rejections = new TreeMap<>();

    /**
     * Records a connection failure; {@code peer} is null if the other side did not identify itself. A failure under the
     * id of a connected peer comes from another process and is ignored.
     */
    public synchronized void recordUnreachable(@Nullable PeerId peer, String reason) {
        if (peer == null) {
            unidentifiedError = reason;
        } else if (!linked.contains(peer)) {
            recordLinkError(peer, reason);
        }
    }

    /** Records that the transport refused a running process with this id. */
    public synchronized void recordRefusal(PeerId peer, String reason) {
        refusals.remove(peer);
        refusals.put(peer, new Refusal(reason, System.nanoTime()));
        if (refusals.size() > STRANGERS_MAX) {
            refusals.remove(refusals.keySet().iterator().next());
        }
    }

    /** Returns why the transport has just refused a process with this id, or null. */
    public @Nullable String recentRefusal(PeerId peer) {
        return Pinned.findLocked(this, () -> {
            Refusal refusal = refusals.get(peer);
            return refusal == null || System.nanoTime() - refusal.atNanos() > REFUSAL_NANOS ? null : refusal.reason();
        });
    }

    /** Returns the peer's own error. If it has no link, a failed handshake without an id may be its too. */
    public @Nullable String likelyCause(PeerId peer) {
        return Pinned.findLocked(this, () -> {
            String own = of(peer);
            return own != null || linked.contains(peer) ? own : unidentifiedError;
        });
    }

    public synchronized void recordLinkDown(PeerId peer, String reason) {
        linked.remove(peer);
        recordLinkError(peer, reason);
    }

    private void recordLinkError(PeerId peer, String reason) {
        links.put(peer, reason);
        if (links.size() > STRANGERS_MAX) {
            List<PeerId> strangers =
                    links.keySet().stream().filter(id -> !isVoter(id)).toList();
            strangers.subList(0, Math.max(0, strangers.size() - STRANGERS_MAX)).forEach(links::remove);
        }
    }

    public synchronized void forget(PeerId peer) {
        linked.remove(peer);
        links.remove(peer);
    }

    public synchronized void recordLinkUp(PeerId peer) {
        linked.add(peer);
        refusals.remove(peer);
        links.remove(peer);
        unidentifiedError = null;
    }

    public synchronized void recordRejection(PeerId peer, Message.Rejection reason, String detail) {
        rejections.put(peer, new Rejected(reason, detail));
    }

    /** Drops stale errors. Only a leader rejects peers, and a peer that has acknowledged a record has a session. */
    synchronized void dropStale(PeerStatus self) {
        voters = self.peers();
        if (self.role() != Role.LEADING) {
            rejections.clear();
        } else if (!rejections.isEmpty()) {
            self.peers().stream()
                    .filter(other -> other.acknowledged() != null)
                    .forEach(other -> rejections.remove(other.peer()));
            rejections.keySet().removeIf(id -> !isVoter(id));
        }
    }

    private boolean isVoter(PeerId id) {
        return voters.stream().anyMatch(other -> other.peer().equals(id));
    }

    /** Returns the peer's rejection and connection error, or null. Both apply if a rejected peer then stops. */
    @Nullable
    String of(PeerId peer) {
        return Pinned.findLocked(this, () -> {
            Rejected rejection = rejections.get(peer);
            String link = links.get(peer);
            if (rejection == null) {
                return link;
            }
            return "rejected: " + rejection.why() + (link == null ? "" : "; " + link);
        });
    }

    boolean wasRolledBack(PeerId peer) {
        return Pinned.callLocked(this, () -> {
            Rejected rejection = rejections.get(peer);
            return rejection != null && rejection.reason() == Message.Rejection.ROLLED_BACK;
        });
    }

    /** Returns all errors, each preceded by a semicolon for appending to a message; empty if there are none. */
    String describeAll() {
        return Pinned.callLocked(this, () -> {
            StringBuilder text = new StringBuilder();
            Set<PeerId> peersWithErrors = new TreeSet<>(links.keySet());
            peersWithErrors.addAll(rejections.keySet());
            for (PeerId id : peersWithErrors) {
                String reason = String.valueOf(of(id));
                text.append(reason.startsWith("peer ") ? "; " : "; peer " + id + ": ")
                        .append(reason);
            }
            if (unidentifiedError != null) {
                text.append("; ").append(unidentifiedError);
            }
            return text.toString();
        });
    }
}
