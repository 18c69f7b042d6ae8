package io.zab.protocol.replica;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.control.CheckRecord.Prepared;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Tells a {@link StartCheck} that is slow from one that hangs. Times are on that check's clock. Not thread-safe.
 *
 * <p>Invariant: work counts only if its end lets the check go on, and only during the first few comparisons. So a large
 * state prolongs the wait, but neither a hung view nor a series of comparisons without a result does.
 */
final class StartProgress {
    private static final long STALL_MAX = Duration.ofSeconds(30).toNanos();

    /** A wrong node needs two comparisons, and those of other nodes may replace a few. */
    private static final int HASHES_MAX = 5;

    private final PeerId self;
    private final Set<PeerId> idle = new TreeSet<>();

    /** For each busy node, when it last replied that its view had grown. */
    private final Map<PeerId, Long> advancedAt = new TreeMap<>();

    private long progressAt;
    private int hashes;

    /** A commit point that this node has yet to apply, and since when. */
    private Zxid target = Zxid.NONE;

    private long targetSince;
    private Zxid applied = Zxid.NONE;

    StartProgress(PeerId self) {
        this.self = self;
    }

    /** Reports a reply of this node or of a voter. */
    void onPrepared(PeerId from, Prepared reply, long now) {
        if (!reply.busy()) {
            idle.add(from);
            advancedAt.remove(from);
            return;
        }
        idle.remove(from);
        if (reply.advancing()) {
            advancedAt.put(from, now);
        }
    }

    /** Reports that this node has hashed its state. */
    void onHashed() {
        hashes++;
    }

    /**
     * Looks for progress since the last call.
     *
     * @param hashing whether this node has yet to report on the current comparison
     * @param enough whether these nodes could decide the check
     */
    void update(PeerStatus status, boolean hashing, Predicate<Set<PeerId>> enough, long now) {
        boolean catchingUp = isCatchingUp(status, now);
        advancedAt.values().removeIf(at -> now - at >= STALL_MAX);
        Set<PeerId> working = new TreeSet<>(idle);
        working.addAll(advancedAt.keySet());
        boolean useful = enough.test(working);
        if (hashes < HASHES_MAX) {
            advancedAt.forEach((node, at) -> {
                if (useful || (hashing && node.equals(self))) {
                    progressAt = Math.max(progressAt, at);
                }
            });
            progressAt = catchingUp ? now : progressAt;
        }
    }

    /** The comparison's records may wait behind the commands that were committed during a long replay. */
    private boolean isCatchingUp(PeerStatus status, long now) {
        boolean moved = status.applied().isAfter(applied);
        applied = status.applied();
        if (!applied.isBefore(target)) {
            target = status.committed();
            targetSince = now;
        }
        return moved && now - targetSince >= ReplicaControl.SILENCE_NANOS;
    }

    /** Returns whether the node is writing a view that still grows. */
    boolean isAdvancing(PeerId node, long now) {
        Long at = advancedAt.get(node);
        return at != null && now - at < 3 * ReplicaControl.SILENCE_NANOS;
    }

    boolean hasStalled(long now) {
        return now - progressAt >= STALL_MAX;
    }
}
