package io.zab.runtime.status;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.peer.Peer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Tracks how far the other voting members are, for {@link HealthChecks}. The protocol thread updates it, and any thread
 * may read it.
 *
 * <p>A leader knows this from acknowledgements. Followers do not see each other's acknowledgements, so a follower whose
 * log has grown repeats its election notification, which carries its last durable zxid.
 */
public final class ReplicaTracker {
    private static final long UPDATE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long REPORT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** A member may lag by one to two of these intervals. That must exceed the interval between its reports. */
    private static final long LAG_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The progress of the other voting members.
     *
     * @param epoch the epoch in which this node is established, or 0
     * @param stored the last zxid that each member in that epoch is known to have stored
     * @param required a recent commit point; a member that has stored it is up to date
     * @param heard the peers that each connected peer last reported hearing
     */
    public record Progress(long epoch, Map<PeerId, Zxid> stored, Zxid required, Map<PeerId, Set<PeerId>> heard) {
        /** Whether two other peers hear each other. */
        boolean areConnected(PeerId a, PeerId b) {
            return heard.getOrDefault(a, Set.of()).contains(b)
                    && heard.getOrDefault(b, Set.of()).contains(a);
        }
    }

    private static final Progress UNKNOWN = new Progress(0, Map.of(), Zxid.NONE, Map.of());

    private volatile Progress progress = UNKNOWN;

    // Confined to the protocol thread.
    private long updatedNanos;
    private long reportedNanos;
    private long rotatedNanos;
    private Zxid reported = Zxid.NONE;
    private Zxid required = Zxid.NONE;
    private Zxid nextRequired = Zxid.NONE;

    public Progress progress() {
        return progress;
    }

    public void update(Peer peer, PeerStatus status, boolean observer, long now) {
        if (!status.established()) {
            progress = UNKNOWN;
            return;
        }
        boolean first = progress.epoch != status.epoch();
        if (!first && now - updatedNanos < UPDATE_NANOS) {
            return;
        }
        updatedNanos = now;
        if (first || now - rotatedNanos >= LAG_NANOS) {
            rotatedNanos = now;
            required = first ? status.committed() : nextRequired;
            nextRequired = status.committed();
        }
        if (first) {
            // The first report is not urgent, so it stays out of the failover.
            reportedNanos = now;
            reported = Zxid.NONE;
        }
        if (status.role() == Role.FOLLOWING
                && !observer
                && now - reportedNanos >= REPORT_NANOS
                && !status.durable().equals(reported)) {
            reportedNanos = now;
            reported = status.durable();
            peer.announce();
        }
        progress = new Progress(
                status.epoch(),
                peer.replicas().stored(),
                required,
                peer.replicas().heard());
    }
}
