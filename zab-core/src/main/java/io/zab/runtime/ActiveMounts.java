package io.zab.runtime;

import io.zab.protocol.control.MountVersion;
import io.zab.runtime.status.StatusBoard;
import io.zab.runtime.support.Nanos;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Publishes which mount versions are active, and lets callers wait for them. Thread-safe. */
final class ActiveMounts {
    private static final int FIRST_ACTIVATION_TIMEOUTS = 3;
    private static final long FIRST_ACTIVATION_NANOS_MIN = TimeUnit.SECONDS.toNanos(3);
    private static final long FIRST_ACTIVATION_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** A smaller cluster cannot lose a voter anyway. */
    private static final int VOTERS_MIN = 3;

    private final StatusBoard board;
    private final long firstActivationNanos;
    private volatile boolean isNewCluster;
    private final Map<Integer, Integer> activeVersions = new ConcurrentHashMap<>();
    private volatile boolean hasRecordFormat;
    private volatile @Nullable String missing;
    private volatile boolean stopped;

    ActiveMounts(StatusBoard board, Duration followerTimeout) {
        this.board = board;
        this.isNewCluster = !board.peer().bootstrapped();
        this.firstActivationNanos = Math.max(
                FIRST_ACTIVATION_NANOS_MIN,
                Math.min(
                        FIRST_ACTIVATION_NANOS_MAX, Nanos.of(followerTimeout.multipliedBy(FIRST_ACTIVATION_TIMEOUTS))));
    }

    void publish(MountVersion active) {
        if (active.isRecordFormat()) {
            hasRecordFormat = true;
            return;
        }
        if (board.firstReadyNanos() == null) {
            isNewCluster = false; // The voters have activated a mount without this node.
        }
        activeVersions.put(active.id(), active.version());
        board.publishChange();
    }

    void publishMissing(@Nullable String reason) {
        missing = reason;
        board.publishChange();
    }

    void stop() {
        stopped = true;
        board.publishChange();
    }

    boolean hasRecordFormat() {
        return hasRecordFormat;
    }

    int activeVersion(int id) {
        return activeVersions.getOrDefault(id, 0);
    }

    /**
     * Returns for how much longer the readiness of this node waits for the mounts. A new cluster needs every voter to activate
     * them, so it takes no writes if it loses a voter before that. The time is limited, because a voter may lack a mount.
     */
    private long firstActivationNanosLeft() {
        Long since = board.firstReadyNanos();
        if (!isNewCluster
                || since == null
                || board.isObserver()
                || board.peer().members().voters().size() < VOTERS_MIN) {
            return 0;
        }
        return firstActivationNanos - (System.nanoTime() - since);
    }

    /** Returns why a node that is otherwise ready still waits for the mounts of its new cluster, or null. */
    @Nullable
    String describeFirstActivation() {
        String reason = missing;
        return reason != null && firstActivationNanosLeft() > 0 ? "the cluster is new, and " + reason : null;
    }

    /** Waits until the node is ready, and then for the mounts of a new cluster. Inactive mounts cause no exception. */
    void awaitReady(Duration timeout) throws TimeoutException, InterruptedException {
        long until = System.nanoTime() + Nanos.of(timeout);
        board.awaitReady(timeout);
        long now = System.nanoTime();
        long left = Math.min(until - now, firstActivationNanosLeft());
        if (left > 0) {
            awaitActiveOrStopped(now + left);
        }
    }

    void awaitAllActive(Duration timeout) throws TimeoutException, InterruptedException {
        long until = System.nanoTime() + Nanos.of(timeout);
        if (!board.awaitReadyOrSuspended(timeout)) {
            return; // The application must finish its start, because only a running node can be repaired.
        }
        awaitActiveOrStopped(until);
        String reason = missing;
        if (reason == null) {
            return;
        } else if (!stopped) {
            throw new TimeoutException(board.nodeLabel() + " waited " + Nanos.millis(timeout) + " ms, but " + reason);
        }
        board.awaitReady(Duration.ZERO); // Throws the reason why the node stopped.
    }

    private void awaitActiveOrStopped(long until) throws InterruptedException {
        board.await(until, () -> missing == null || stopped);
    }
}
