package io.zab.runtime.record;

import io.zab.MetricsListener.Stall;
import io.zab.concurrent.BlockedCalls;
import io.zab.concurrent.StallClock;
import io.zab.runtime.request.PendingAnswer;
import io.zab.runtime.support.Threads;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Watches the calls that one worker makes to the application, in the protocol's rounds. A call that outlasts its deadline loses its
 * maps and is interrupted. If it still does not return, the node is not ready, and later not live.
 *
 * <p><b>Invariants:</b> before its deadline a call causes at most a warning. No interrupt reaches a later call.
 */
final class ApplicationCalls {
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long DEAD_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** @param served has the deadline; null for a call without one */
    private record Call(long number, @Nullable PendingAnswer served, Runnable revoke) {}

    private final RecordHost host;
    private final Thread thread;
    private final String stall;
    private final AtomicInteger interrupting = new AtomicInteger();
    private volatile @Nullable Call current;
    private long calls;

    // Confined to the protocol thread.
    private final StallClock running;
    private final StallClock overdue;
    private long stopped;

    ApplicationCalls(RecordHost host, Thread thread, String stall) {
        this.host = host;
        this.thread = thread;
        this.stall = stall;
        long gapNanos = 2 * host.timeouts().heartbeat().toNanos();
        this.running = new StallClock(STALL_NANOS, gapNanos);
        this.overdue = new StallClock(STALL_NANOS, gapNanos);
        host.callbacks().deadlines().addCheck(this::check);
    }

    /** @param revoke makes the call's maps refuse every use, without waiting */
    void begin(@Nullable PendingAnswer served, Runnable revoke) {
        current = new Call(++calls, served, revoke);
    }

    void end() {
        current = null;
        while (interrupting.get() > 0) {
            Thread.interrupted();
            LockSupport.parkNanos(this, TimeUnit.MICROSECONDS.toNanos(50));
        }
        Thread.interrupted();
    }

    /** Any thread. */
    boolean isServing(PendingAnswer answer) {
        return current instanceof Call call && answer.equals(call.served);
    }

    private void check(long now) {
        Call call = current;
        long number = call == null ? 0 : call.number;
        boolean late = call != null && call.served != null && now - call.served.deadlineNanos() >= 0;
        if (running.advance(call != null, number, now)) {
            host.scope().log().warn(stall.formatted("for 3 s") + ". " + BlockedCalls.describe(thread), null);
        }
        if (call != null && late && stopped != number) {
            call.revoke.run();
            stopped = startInterrupt(call) ? number : stopped;
            host.scope()
                    .log()
                    .warnRateLimited("overdue call", stall.formatted("by its deadline") + ". It is being stopped");
        }
        boolean wasStalled = overdue.isStalled();
        if (overdue.advance(late, late ? number : 0, now)) {
            host.scope().log().metrics().onStall(Stall.STATE_MACHINE);
        }
        if (overdue.isStalled() || wasStalled) {
            String since = TimeUnit.NANOSECONDS.toSeconds(overdue.nanos()) + " s after its deadline and an interrupt";
            String reason = overdue.isStalled() ? stall.formatted(since) + ". The log has its stack" : null;
            host.scope().board().publishStuckCall(thread, reason, overdue.nanos() >= DEAD_NANOS);
        }
    }

    /** An interrupt closes the channel that its target uses, which can block. So it takes a thread, and fails without one. */
    private boolean startInterrupt(Call call) {
        try {
            Threads.daemon(thread.getName() + "-interrupt", () -> interrupt(call))
                    .start();
            return true;
        } catch (OutOfMemoryError _) {
            return false;
        }
    }

    private void interrupt(Call call) {
        interrupting
                .incrementAndGet(); // Either this thread sees that the call has ended, or the worker sees this count.
        try {
            if (call.equals(current)) {
                thread.interrupt();
            }
        } finally {
            interrupting.decrementAndGet();
        }
    }
}
