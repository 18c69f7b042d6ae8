package io.zab.spring.internal.send;

import io.zab.DeadlinePassedException;
import io.zab.NodeClosedException;
import io.zab.StorageLowException;
import io.zab.embedded.internal.Backend;
import io.zab.embedded.internal.ManagedNode;
import java.util.concurrent.TimeUnit;

/** Tells a start or an election, which messages may wait for, from an outage. It must be polled. Thread-safe. */
final class Availability {
    private final Backend backend;
    private final long timeoutNanos;
    private volatile long lastReady = System.nanoTime();
    private volatile boolean started;

    Availability(Backend backend, long timeoutNanos) {
        this.backend = backend;
        this.timeoutNanos = timeoutNanos;
    }

    boolean poll() {
        boolean ready = backend.outage() == null;
        if (ready) {
            lastReady = System.nanoTime();
            started = true;
        }
        return ready;
    }

    boolean isStarting() {
        return !poll() && !started && !hasStopped();
    }

    boolean hasStopped() {
        return backend.hasStopped();
    }

    void requireNoOutage() {
        String problem =
                backend instanceof ManagedNode managed ? managed.node().admin().storageProblem() : null;
        if (problem != null) {
            throw new StorageLowException("Not applied: " + problem);
        }
        if (hasStopped()) {
            throw new NodeClosedException("Not applied: the node has stopped. Use another instance");
        }
        long down = System.nanoTime() - lastReady;
        String outage = backend.outage();
        if (outage != null && down >= timeoutNanos) {
            throw new DeadlinePassedException("Not applied: the node has not been ready for "
                    + TimeUnit.NANOSECONDS.toMillis(down) + " ms: " + outage + ". Try again later");
        }
    }
}
