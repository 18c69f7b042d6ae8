package io.zab.transport.netty;

import io.zab.concurrent.RelayedLogger;
import io.zab.concurrent.Waiting;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.slf4j.Logger;

/** The thread that computes one endpoint's TLS handshakes, so that they never delay heartbeats. Thread-safe. */
final class HandshakeWorker {
    private static final Logger LOG = RelayedLogger.of(NettyTransport.class);

    /** A connection queues one task at a time, so this covers all pending inbound and outbound handshakes. */
    private static final int TASKS_MAX = 2 * (PendingHandshakes.TOTAL_MAX + PeerConnectors.DIAL_ONLY_MAX);

    private final BlockingQueue<Runnable> tasks = new ArrayBlockingQueue<>(TASKS_MAX);
    private final Thread thread = new Thread(this::run, "zab-network-handshakes");
    private final String label;
    private volatile boolean closed;

    HandshakeWorker(String label) {
        this.label = label;
    }

    void start(Thread.UncaughtExceptionHandler onDeath) {
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler(onDeath);
        thread.start();
    }

    /** Queues a task. Returns false if the queue is full. */
    boolean offer(Runnable task) {
        return tasks.offer(task);
    }

    /** Drops a task that has not started, because its connection has closed. */
    void cancel(Runnable task) {
        tasks.remove(task);
    }

    private void run() {
        while (!closed) {
            try {
                tasks.take().run();
            } catch (InterruptedException _) {
                LOG.trace("The handshake thread was interrupted");
            } catch (RuntimeException | Error e) {
                // The connection's timeout closes it.
                LOG.error("{}: a TLS handshake failed unexpectedly", label, e);
            }
        }
    }

    /** Stops the thread and waits for it, at most until {@code untilNanos}. */
    void close(long untilNanos) {
        closed = true;
        thread.interrupt();
        if (!Waiting.forEnd(thread, untilNanos)) {
            LOG.warn("{}: a TLS handshake continues after close(); {}", label, Waiting.at(thread));
        }
    }
}
