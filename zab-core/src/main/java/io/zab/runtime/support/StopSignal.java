package io.zab.runtime.support;

import io.zab.Reason;
import io.zab.ZabException;
import io.zab.concurrent.LogQueue;
import io.zab.concurrent.ThreadLimit;
import io.zab.concurrent.Waiting;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Records that the node must stop, and why. Any thread may set it, once; the protocol thread acts on it. */
public final class StopSignal implements FatalErrorHandler {
    /**
     * The reason for a stop.
     *
     * @param what the cause, as a clause; null if the application closed the node
     * @param failure the cause as an exception that names the node; null if the application closed the node
     */
    public record Stop(
            Reason reason, @Nullable String what, @Nullable Throwable failure) {}

    /** It ends before a close interrupts the callbacks. */
    private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Mailbox<Input> mailbox;
    private final String nodeLabel;
    private final NodeLog log;
    private final AtomicReference<@Nullable Stop> stop = new AtomicReference<>();
    private final Stop preallocatedStop;
    /** Opens once the failure's line is queued, which may be after the protocol thread has seen the failure. */
    private final CountDownLatch logged = new CountDownLatch(1);

    public StopSignal(Mailbox<Input> mailbox, String nodeLabel, NodeLog log) {
        this.mailbox = mailbox;
        this.nodeLabel = nodeLabel;
        this.log = log;
        String what =
                "this process is out of memory and cannot report where. The data is intact. Increase the heap (-Xmx)";
        this.preallocatedStop =
                new Stop(Reason.OUT_OF_MEMORY, what, new ZabException(nodeLabel + " has stopped: " + what));
    }

    /** Records that the application closed the node. */
    public void close() {
        request(new Stop(Reason.CLOSED, null, null));
    }

    @Override
    public void stop(Reason reason, String what, @Nullable Throwable cause) {
        if (reason != Reason.OUT_OF_MEMORY && ThreadLimit.isCause(cause)) {
            stop(
                    Reason.OUT_OF_MEMORY,
                    ThreadLimit.REACHED + ". The data is intact. " + ThreadLimit.ADVICE
                            + ", and restart the node. First detected here: " + what,
                    cause);
        } else if (cause instanceof OutOfMemoryError && reason != Reason.OUT_OF_MEMORY) {
            // The component that happened to allocate first is not to blame.
            stop(
                    Reason.OUT_OF_MEMORY,
                    "this process is out of memory: " + cause
                            + ". The data is intact. Increase the heap (-Xmx) or use less memory,"
                            + " and restart the process, because other threads may have died too. First detected here: "
                            + what,
                    cause);
        } else if (request(new Stop(reason, what, new ZabException(nodeLabel + " has stopped: " + what, cause)))) {
            try {
                log.fatal("stopped, reason=" + reason + ": " + what, cause);
            } finally {
                logged.countDown();
            }
        } else {
            log.debug("failed after it was stopped: {}", what);
        }
    }

    /**
     * Called when an essential thread ends. A reason is normally set already. If memory ran out before that, this sets
     * a preallocated one, which the protocol thread sees in its next round.
     */
    public void onThreadExit() {
        if (stop.compareAndSet(null, preallocatedStop)) {
            logged.countDown();
        }
    }

    /** Waits until the log has the line of the failure, unless the log stays blocked. */
    public void awaitFailureLogged() {
        long until = System.nanoTime() + LOG_NANOS;
        Waiting.uninterruptibly(until, left -> logged.await(left, TimeUnit.NANOSECONDS));
        LogQueue.SHARED.flush(Duration.ofNanos(until - System.nanoTime()));
    }

    /** Stops the node because one of its components cannot go on. Never throws, even when out of memory. */
    public void fail(String component, Throwable cause) {
        try {
            stop(Reason.INVARIANT_BROKEN, component + " failed: " + cause + ". Restart the node", cause);
        } catch (RuntimeException | Error _) {
            onThreadExit();
        }
    }

    private boolean request(Stop reason) {
        boolean first = stop.compareAndSet(null, reason);
        if (first) {
            // Wake the protocol thread. If the mailbox is closed, that thread is already shutting down.
            mailbox.put(_ -> {});
        }
        return first;
    }

    /** Returns null while the node is running. */
    public @Nullable Stop get() {
        return stop.get();
    }

    /** The cause of the failure as a clause, or null if the node has not failed. */
    public @Nullable String describeFailure() {
        Stop reason = stop.get();
        return reason == null ? null : reason.what();
    }

    /** The failure that stopped the node, or null. */
    public @Nullable Throwable failure() {
        Stop reason = stop.get();
        return reason == null ? null : reason.failure();
    }
}
