package io.zab.runtime;

import io.zab.Zxid;
import io.zab.protocol.PeerStatus;
import java.time.Duration;

/**
 * Whether the disk brings anything to its end. A leader whose disk hangs hands over; whoever follows goes on to answer heartbeats, but adds nothing to a quorum, and is sent
 * nothing more once enough is on its way. So it is not ready, and says why. Protocol thread.
 */
final class DiskStallMonitor {
    /** Times what a leader bears: by then it has handed over, or there is nobody to take it. */
    private static final int PATIENCE = 5;

    private final long patienceNanos;
    private final long heartbeatNanos;
    private Zxid durable = Zxid.NONE;
    private long judgedNanos;
    private long silentNanos;

    /**
     * @param diskStall after which a leader hands over
     * @param heartbeat more than this between two looks is a pause of this process, and not its disk's
     */
    DiskStallMonitor(Duration diskStall, Duration heartbeat) {
        this.patienceNanos = PATIENCE * diskStall.toNanos();
        this.heartbeatNanos = heartbeat.toNanos();
    }

    /** What is to be told of this peer. */
    PeerStatus check(PeerStatus status, long now) {
        silentNanos += Math.max(0, Math.min(now - judgedNanos, heartbeatNanos));
        judgedNanos = now;
        boolean waits = status.ready() && status.durable().isBefore(status.last());
        if (!waits || !status.durable().equals(durable)) {
            durable = status.durable();
            silentNanos = 0;
            return status;
        }
        return silentNanos < patienceNanos
                ? status
                : status.unready(
                        "its disk has brought nothing to its end for " + silentNanos / 1_000_000_000
                                + " s although writes wait: this node adds nothing to a quorum, and falls behind. Look at the disk");
    }
}
