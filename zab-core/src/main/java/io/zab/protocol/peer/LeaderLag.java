package io.zab.protocol.peer;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.protocol.PeerStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Moves the leadership from a peer whose state machine is a lease behind to a voter that has kept up for a lease (rule L12).
 * Such a leader would keep its session, and win locks and runs that it cannot use. The runtime and the simulator drive this class
 * on the protocol thread. It affects only liveness.
 *
 * <p>A new leader suspects all sessions, and every node that lags then loses its own. So the leader hands over only if at
 * least half of the connected voters keep up. It counts itself as one that does not.
 *
 * <p>Invariant: a peer that has handed over volunteers again only after {@link #QUIET_LEASES} in which no leader has asked. So
 * if the lag follows the leadership, each voter hands over at most once.
 */
public final class LeaderLag {
    private static final int QUIET_LEASES = 10;

    /** A voter's reply to a lagging leader. Only a volunteer may become its successor. */
    private record Reply(boolean volunteers, long receivedAt) {}

    private final long heartbeatNanos;
    /** How long the leader waits for a distant voter's reply, and how long a reply is valid. */
    private final long replyNanos;

    private final Map<PeerId, Reply> replies = new TreeMap<>();
    private final BooleanSupplier hasSessions;
    private long leaseNanos;
    private long measuredAt;

    /** A commit point that has waited {@link #behindNanos} for the state machine. */
    private Zxid awaited = Zxid.NONE;

    private long behindNanos;
    /** For how long this peer has asked the voters since it last kept up. A steady lag may pass a lease only briefly each time. */
    private long askedNanos;

    private long keptUpNanos;
    private long quietNanosLeft;

    public LeaderLag(Duration heartbeat, Duration followerTimeout, BooleanSupplier hasSessions, long now) {
        this.heartbeatNanos = heartbeat.toNanos();
        this.replyNanos = followerTimeout.toNanos();
        this.leaseNanos = 3 * followerTimeout.toNanos();
        this.hasSessions = hasSessions;
        this.measuredAt = now;
    }

    /** Replaces the default lease with the one that this process renews. */
    public void setLease(long nanos) {
        leaseNanos = Math.min(nanos, Long.MAX_VALUE / QUIET_LEASES);
    }

    /**
     * Measures the lag once per heartbeat. A lagging leader asks each voter whether it has applied a position.
     *
     * @return a warning if this call has begun a leadership transfer, otherwise null
     */
    public @Nullable String afterRound(Peer peer, Zxid applied, long now, BiConsumer<PeerId, Zxid> ask) {
        if (now - measuredAt < heartbeatNanos) {
            return null;
        }
        long passed = Math.min(now - measuredAt, 2 * heartbeatNanos); // A pause of the process is no lag.
        measuredAt = now;
        PeerStatus status = peer.status();
        behindNanos += passed;
        if (!applied.isBefore(awaited)) {
            awaited = status.committed();
            behindNanos = 0;
        }
        keptUpNanos = behindNanos < leaseNanos / 3 ? keptUpNanos + passed : 0;
        askedNanos = keptUpNanos < leaseNanos ? askedNanos : 0;
        quietNanosLeft = Math.max(0, quietNanosLeft - passed);
        if (behindNanos < leaseNanos || status.role() != Role.LEADING || !hasSessions.getAsBoolean()) {
            replies.clear();
            return null;
        }
        askedNanos += passed;
        status.peers().forEach(other -> ask.accept(other.peer(), awaited));
        return handOverIfOthersKeepUp(peer, status, now);
    }

    private @Nullable String handOverIfOthersKeepUp(Peer peer, PeerStatus status, long now) {
        List<PeerId> others = status.peers().stream()
                .filter(other -> other.voter() && other.upToDate())
                .map(PeerStatus.Other::peer)
                .toList();
        replies.keySet().retainAll(others);
        replies.values().removeIf(reply -> now - reply.receivedAt() > replyNanos);
        boolean mayHearMore = replies.size() < others.size() && askedNanos <= replyNanos;
        if (mayHearMore || 2 * replies.size() < others.size() + 1) {
            return null;
        }
        List<PeerId> volunteers = replies.entrySet().stream()
                .filter(each -> each.getValue().volunteers())
                .map(Map.Entry::getKey)
                .toList();
        String detail = "the state machine lags " + behindNanos / 1_000_000 + " ms behind the log";
        PeerId target = peer.giveWayToOneOf(volunteers, detail);
        if (target == null) {
            return null;
        }
        quietNanosLeft = QUIET_LEASES * leaseNanos;
        askedNanos = 0;
        behindNanos = 0; // A failed transfer pauses the writes, so the next attempt waits a lease.
        return "handing the leadership to peer " + target + ", because " + detail + " and peers " + replies.keySet()
                + " keep up. This node may lose its locks. Shorten its commands and reads, or give it more CPU";
    }

    /** Handles a lagging leader's question, and returns whether this peer keeps up. */
    public boolean onAsked(Zxid position, Zxid applied) {
        if (quietNanosLeft > 0) {
            quietNanosLeft = QUIET_LEASES * leaseNanos;
        }
        return keptUpNanos >= leaseNanos && !applied.isBefore(position);
    }

    /** Returns whether this peer offers to lead if it keeps up. */
    public boolean volunteers() {
        return quietNanosLeft == 0;
    }

    /** Handles the reply of a voter that keeps up. */
    public void onKeepsUp(PeerId voter, boolean volunteers) {
        replies.put(voter, new Reply(volunteers, measuredAt));
    }
}
