package io.zab.runtime.request;

import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/** Lets the protocol's rounds keep the deadlines of a node's {@link PendingAnswer}s, and check the threads that decide them. Thread-safe. */
public final class Deadlines {
    /** Deadlines that are closer together are handled at once. */
    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(5);

    private final NavigableSet<PendingAnswer> open = new ConcurrentSkipListSet<>((one, other) -> {
        int order = Long.signum(one.deadlineNanos() - other.deadlineNanos());
        return order != 0 ? order : Long.compare(one.number, other.number);
    });
    private final List<LongConsumer> checks = new CopyOnWriteArrayList<>();
    private final AtomicLong numbers = new AtomicLong();

    /** The time by which a round will look at the deadlines again. */
    private volatile long dueNanos = System.nanoTime();

    private volatile boolean stopped;
    private long checkAtNanos = System.nanoTime();

    long nextNumber() {
        return numbers.incrementAndGet();
    }

    /** Returns whether the caller must cause a round, because the deadline precedes the next one. */
    public boolean add(PendingAnswer answer) {
        open.add(answer);
        if (stopped) {
            answer.abort(); // The stop may have missed it.
        }
        return answer.deadlineNanos() - dueNanos < 0;
    }

    void remove(PendingAnswer answer) {
        open.remove(answer);
    }

    /** Returns the operations whose futures have not completed. */
    public Set<PendingAnswer> open() {
        return Collections.unmodifiableSet(open);
    }

    /** Passes the time to this check after the expired operations have ended, and at least once in each heartbeat interval. */
    public void addCheck(LongConsumer check) {
        checks.add(check);
    }

    /**
     * Ends the operations whose deadline has passed. Protocol thread.
     *
     * @param sleepNanos when the next round is due anyway
     * @return when it is due now
     */
    public long advance(long now, long sleepNanos) {
        if (checks.isEmpty()) {
            return sleepNanos;
        }
        dueNanos = now + sleepNanos; // It comes first, so that an operation which the loop misses sees it.
        long sleep = sleepNanos;
        boolean expired = false;
        for (PendingAnswer answer : open) {
            long left = answer.deadlineNanos() - now;
            if (left <= 0) {
                expired = true;
                answer.expire(now);
            }
            if (left > 0 || !answer.isDecided()) {
                sleep = Math.min(sleep, Math.max(left, PAUSE_NANOS_MIN));
            } else {
                open.remove(answer);
            }
            if (left > 0) {
                break;
            }
        }
        if (expired || now - checkAtNanos >= 0) {
            checkAtNanos = now + PAUSE_NANOS_MIN;
            checks.forEach(check -> check.accept(now));
        }
        return sleep;
    }

    /** Ends all present and future operations, because the node has stopped. */
    public void abortAll() {
        stopped = true;
        open.forEach(PendingAnswer::abort);
    }
}
