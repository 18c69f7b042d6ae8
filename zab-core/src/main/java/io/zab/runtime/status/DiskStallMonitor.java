package io.zab.runtime.status;

import io.zab.Zxid;
import io.zab.protocol.PeerStatus;
import java.time.Duration;

/**
 * Reports a node as not ready while its disk is stalled. It still sends and answers heartbeats, so it would
 * otherwise look healthy while it acknowledges nothing. Protocol thread.
 */
public final class DiskStallMonitor {
    /** A multiple of the disk stall limit, so that a node with a slow but working disk stays ready. */
    private static final int TIMEOUT_MULTIPLIER = 5;

    private final long timeoutNanos;
    private final long heartbeatNanos;
    private Zxid durable = Zxid.NONE;
    private long checkedNanos;
    private long stalledNanos;

    /**
     * Creates a monitor.
     *
     * @param diskStall the disk stall limit
     * @param heartbeat a longer gap between two checks counts as a process pause, not a disk stall
     */
    public DiskStallMonitor(Duration diskStall, Duration heartbeat) {
        this.timeoutNanos = TIMEOUT_MULTIPLIER * diskStall.toNanos();
        this.heartbeatNanos = heartbeat.toNanos();
    }

    public boolean isStalled() {
        return stalledNanos >= timeoutNanos;
    }

    /** Returns the status to publish, marked as not ready if the disk is stalled. */
    public PeerStatus check(PeerStatus status, long now) {
        stalledNanos += Math.max(0, Math.min(now - checkedNanos, heartbeatNanos));
        checkedNanos = now;
        boolean waits = status.ready() && status.durable().isBefore(status.last());
        if (!waits || !status.durable().equals(durable)) {
            durable = status.durable();
            stalledNanos = 0;
            return status;
        }
        return stalledNanos < timeoutNanos
                ? status
                : status.unready("disk stalled: no pending write completed in " + stalledNanos / 1_000_000_000
                        + " s. This node does not contribute to quorums and is falling behind. Check the disk");
    }
}
