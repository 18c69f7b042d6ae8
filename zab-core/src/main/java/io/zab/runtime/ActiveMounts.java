package io.zab.runtime;

import io.zab.concurrent.Blocking;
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
    private final StatusBoard board;
    private final Map<Integer, Integer> activeVersions = new ConcurrentHashMap<>();

    // Guarded by this.
    private @Nullable String missing;
    private boolean stopped;

    ActiveMounts(StatusBoard board) {
        this.board = board;
    }

    void publish(MountVersion active) {
        activeVersions.put(active.id(), active.version());
    }

    synchronized void publishMissing(@Nullable String reason) {
        missing = reason;
        notifyAll();
    }

    synchronized void stop() {
        stopped = true;
        notifyAll();
    }

    int activeVersion(int id) {
        return activeVersions.getOrDefault(id, 0);
    }

    void awaitAllActive(Duration timeout) throws TimeoutException, InterruptedException {
        long until = System.nanoTime() + Nanos.of(timeout);
        if (!board.awaitReadyOrSuspended(timeout)) {
            return; // The application must finish its start, because only a running node can be repaired.
        }
        Blocking.await(() -> awaitActiveOrStopped(until));
        synchronized (this) {
            if (missing != null && !stopped) {
                throw new TimeoutException(
                        board.nodeLabel() + " waited " + Nanos.millis(timeout) + " ms, but " + missing);
            }
            if (missing == null) {
                return;
            }
        }
        board.awaitReady(Duration.ZERO); // Throws the reason why the node stopped.
    }

    private synchronized boolean awaitActiveOrStopped(long until) throws InterruptedException {
        while (missing != null && !stopped && until - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, until - System.nanoTime());
        }
        return missing == null || stopped;
    }
}
