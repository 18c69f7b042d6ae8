package io.zab.runtime.record;

import io.zab.OverloadedException;
import io.zab.ZabException;
import io.zab.concurrent.Blocking;
import io.zab.runtime.status.NodeScope;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Bounds the updates or the waiters of a record, and keeps their deadlines. Thread-safe, and only a caller can wait in it. */
final class OpenCalls {
    private final RecordHost host;
    private final Timer timer;
    private final String what;
    private final Semaphore permits;
    private final NavigableSet<Call> byDeadline = new ConcurrentSkipListSet<>();
    private final AtomicLong numbers = new AtomicLong();

    /** The calls that their worker has not taken yet. */
    private final Queue<Call> arrivals = new ConcurrentLinkedQueue<>();

    private volatile boolean closed;

    /** @param what names the calls, such as "updates of mount 1" */
    OpenCalls(RecordHost host, Timer timer, String what) {
        this.host = host;
        this.timer = timer;
        this.what = what;
        this.permits = new Semaphore(host.requestsMax());
    }

    long nextNumber() {
        return numbers.incrementAndGet();
    }

    /**
     * Returns null once the call has a permit and a deadline, or else the exception to fail with.
     *
     * @param prefix the start of that exception's message
     */
    @Nullable
    ZabException admit(Call call, String prefix) {
        NodeScope scope = host.scope();
        ZabException refusal = isClosed()
                ? host.exceptions().closed(prefix, scope.stop().describeFailure())
                : host.exceptions().suspended(prefix);
        if (refusal != null) {
            return refusal;
        } else if (!call.deadline().isPositive()) {
            return host.exceptions().deadlineBeforeStart(prefix, call.deadline());
        } else if (!permits.tryAcquire() && !awaitPermit(call)) {
            return new OverloadedException(prefix + host.requestsMax() + " " + what
                    + " are outstanding, which is the limit. Phase: not accepted. Retry when some have completed, or raise "
                    + host.nameSettings("outstandingMax(...) or memoryBudget(...)"));
        }
        byDeadline.add(call);
        timer.wakeBy(call.deadlineNanos());
        if (isClosed()) {
            call.abort(); // The close may have missed it.
        }
        return null;
    }

    private boolean isClosed() {
        return closed || host.scope().stop().get() != null;
    }

    private boolean awaitPermit(Call call) {
        if (!host.waitsForRoom() || host.isApplicationThread() || Worker.isInUpdate()) {
            return false;
        }
        try {
            return Blocking.await(
                    () -> permits.tryAcquire(call.deadlineNanos() - System.nanoTime(), TimeUnit.NANOSECONDS));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    void release(Call call) {
        byDeadline.remove(call);
        permits.release();
    }

    void offer(Call call) {
        arrivals.add(call);
    }

    @Nullable
    Call poll() {
        return arrivals.poll();
    }

    boolean hasArrivals() {
        return !arrivals.isEmpty();
    }

    /** Ends the calls whose deadline has passed, and returns the time until the next one, or {@link Worker#IDLE}. */
    long expire(long now) {
        long next = Worker.IDLE;
        boolean expired = false;
        for (Call call : byDeadline) {
            if (call.deadlineNanos() - now > 0) {
                next = Math.min(next, call.deadlineNanos() - now);
                break;
            }
            expired = true;
            call.expire(now);
            if (call.isDecided()) {
                byDeadline.remove(call);
            } else {
                next = 0;
            }
        }
        if (expired) {
            arrivals.removeIf(Call::isDecided); // A stalled worker would let them pile up.
        }
        return next;
    }

    /** Refuses further calls. */
    void close() {
        closed = true;
    }

    boolean allDecided() {
        return byDeadline.stream().allMatch(Call::isDecided);
    }

    void forEach(Consumer<Call> action) {
        byDeadline.forEach(action);
    }

    void abortAll() {
        forEach(Call::abort);
        arrivals.clear();
    }
}
