package io.zab.protocol;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.Zxid;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * Moves the leadership from a peer whose state machine is a lease behind to a voter that has kept up for a lease (rule L12).
 * Such a leader would keep its session, and win locks and runs that it cannot use. The runtime and the simulator drive this class
 * on the protocol thread. It affects only liveness.
 *
 * <p>Invariant: a peer that has handed over volunteers again only after {@link #QUIET_LEASES} in which no leader has asked. So
 * if the lag follows the leadership, each voter hands over at most once.
 */
public final class LeaderLag {
    private static final int QUIET_LEASES = 10;

    private final long heartbeatNanos;
    private final BooleanSupplier hasSessions;
    private long leaseNanos;
    private long measuredAt;

    /** A commit point that has waited {@link #behindNanos} for the state machine. */
    private Zxid awaited = Zxid.NONE;

    private long behindNanos;
    private long keptUpNanos;
    private long quietNanosLeft;

    public LeaderLag(Duration heartbeat, Duration followerTimeout, BooleanSupplier hasSessions, long now) {

        this.heartbeatNanos = heartbeat.toNanos();
        this.leaseNanos = 3 * followerTimeout.toNanos();
        this.hasSessions = hasSessions;
        this.measuredAt = now;
    }

    /** Replaces the default lease with the one that this process renews. */
    public void setLease(long nanos) {
        leaseNanos = Math.min(nanos, Long.MAX_VALUE / QUIET_LEASES);
    }

    /** Measures the lag once per heartbeat. A lagging leader asks each voter whether it has applied a position. */
    public void afterRound(Peer peer, Zxid applied, long now, BiConsumer<PeerId, Zxid> ask) {
        if (now - measuredAt < heartbeatNanos) {
            return;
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
        quietNanosLeft = Math.max(0, quietNanosLeft - passed);
        if (behindNanos >= leaseNanos && status.role() == Role.LEADING && hasSessions.getAsBoolean()) {
            status.peers().forEach(other -> ask.accept(other.peer(), awaited));
        }
    }

    /** Handles a lagging leader's question, and returns whether this peer volunteers to lead. */
    public boolean onAsked(Zxid position, Zxid applied) {
        if (quietNanosLeft > 0) {
            quietNanosLeft = QUIET_LEASES * leaseNanos;
            return false;
        }
        return keptUpNanos >= leaseNanos && !applied.isBefore(position);
    }

    public void onVolunteer(Peer peer, PeerId voter) {
        if (behindNanos >= leaseNanos
                && peer.giveWayTo(voter, "the state machine lags " + behindNanos / 1_000_000 + " ms behind the log")) {
            quietNanosLeft = QUIET_LEASES * leaseNanos;
            behindNanos = 0; // A failed transfer pauses the writes, so the next attempt waits a lease.
        }
    }
}
