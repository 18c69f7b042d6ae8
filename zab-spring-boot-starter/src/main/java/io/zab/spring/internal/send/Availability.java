package io.zab.spring.internal.send;

import io.zab.DeadlinePassedException;
import io.zab.NodeClosedException;
import io.zab.NodeStatus;
import io.zab.Role;
import io.zab.StorageLowException;
import io.zab.ZabNode;
import java.util.concurrent.TimeUnit;

/** Tells a start or an election, which messages may wait for, from an outage. It must be polled. Thread-safe. */
final class Availability {
    private final ZabNode node;
    private final long timeoutNanos;
    private volatile long lastReady = System.nanoTime();
    private volatile boolean started;

    Availability(ZabNode node, long timeoutNanos) {
        this.node = node;
        this.timeoutNanos = timeoutNanos;
    }

    boolean poll() {
        boolean ready = node.status().ready();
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
        return node.status().role() == Role.STOPPED;
    }

    void requireNoOutage() {
        NodeStatus status = node.status();
        if (status.diskLow()) {
            throw new StorageLowException("Not applied: the node's disk has only " + status.diskUsableBytes()
                    + " bytes free. Free some space, or use another instance");
        }
        if (status.role() == Role.STOPPED) {
            throw new NodeClosedException("Not applied: the node has stopped. Use another instance");
        }
        long down = System.nanoTime() - lastReady;
        if (!status.ready() && down >= timeoutNanos) {
            throw new DeadlinePassedException("Not applied: the node has not been ready for "
                    + TimeUnit.NANOSECONDS.toMillis(down) + " ms: " + status.notReadyReason() + ". Try again later");
        }
    }
}
