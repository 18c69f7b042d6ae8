package io.zab.testkit.cluster;

import io.zab.NodeStatus;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.concurrent.Waiting;
import io.zab.protocol.DriverControl;
import io.zab.transport.Transport;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One run of a node, from its start to its kill or stop. Changed under the cluster's lock; read by any thread. */
final class Incarnation<T extends @Nullable Object> {
    private static final long PAUSE_WAIT_SECONDS = 30;

    private final ZabNodeBuilder builder;
    private final ZabNode node;
    private final DriverControl control;
    private final Transport transport;
    private final T value;

    private volatile @Nullable Pause pause;
    /** "killed" or "stopped"; null before. */
    private volatile @Nullable String ending;

    /** Occupies the protocol thread until it is released. */
    private static final class Pause implements Runnable {
        final CountDownLatch entered = new CountDownLatch(1);
        final CountDownLatch released = new CountDownLatch(1);

        @Override
        public void run() {
            entered.countDown();
            try {
                released.await();
            } catch (InterruptedException _) {
                // The test closed the paused node directly, and close() ran out of time.
                Thread.currentThread().interrupt();
            }
        }
    }

    Incarnation(ZabNodeBuilder builder, ZabNode node, Transport transport, T value) {
        this.builder = builder;
        this.node = node;
        this.control = (DriverControl) node;
        this.transport = transport;
        this.value = value;
    }

    ZabNodeBuilder builder() {
        return builder;
    }

    ZabNode node() {
        return node;
    }

    T value() {
        return value;
    }

    boolean hasEnded() {
        return ending != null;
    }

    boolean isPaused() {
        return pause != null;
    }

    boolean isRunning() {
        return !hasEnded() && !isPaused() && !control.isHalted();
    }

    /** Asks the protocol thread to pause, without waiting for it. Idempotent. */
    Pause requestPause() {
        Pause current = pause;
        if (current == null) {
            current = new Pause();
            pause = current;
            control.runOnProtocolThread(current);
        }
        return current;
    }

    void pause() {
        if (!awaitPaused()) {
            resume();
            throw new IllegalStateException("Cannot pause node " + node.status().id()
                    + ": its protocol thread did not respond within " + PAUSE_WAIT_SECONDS
                    + " s. Check that no mount listener blocks it");
        }
    }

    /** Returns whether the protocol thread is held or has stopped. */
    private boolean awaitPaused() {
        CountDownLatch entered = requestPause().entered;
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(PAUSE_WAIT_SECONDS);
        while (!control.isHalted() && System.nanoTime() - until < 0) {
            if (Waiting.uninterruptibly(until, _ -> entered.await(10, TimeUnit.MILLISECONDS))) {
                return true;
            }
        }
        return control.isHalted();
    }

    void resume() {
        Pause current = pause;
        pause = null;
        if (current != null) {
            current.released.countDown();
        }
    }

    void kill() {
        ending = "killed";
        // The protocol thread is held until the node is disconnected and halted. It therefore takes no further input,
        // so nothing that a listener proposes from here on can reach the log or another node.
        awaitPaused();
        transport.close();
        control.halt();
        resume();
        node.close();
    }

    void stop() {
        ending = "stopped";
        node.close();
        transport.close();
    }

    @Override
    public String toString() {
        NodeStatus status = node.status();
        String ended = ending;
        if (ended != null) {
            return ended + ", applied=" + status.appliedZxid();
        }
        Throwable failure = status.failure();
        return (isPaused() ? "paused, " : "") + status.role() + ", leader=" + status.leader() + ", epoch="
                + status.epoch() + ", last=" + status.lastZxid() + ", committed=" + status.committedZxid()
                + ", applied=" + status.appliedZxid() + ", outstanding=" + status.outstandingRequests()
                + (status.ready() ? ", ready" : ", not ready: " + status.notReadyReason())
                + (failure == null ? "" : ", failure: " + failure.getMessage());
    }
}
