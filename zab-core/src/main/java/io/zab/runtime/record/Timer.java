package io.zab.runtime.record;

import io.zab.concurrent.BlockedCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Keeps a record's deadlines, and logs its stalled calls. Its thread runs no code of the application, and sleeps while all is idle. */
final class Timer {
    /** Deadlines that are closer together are handled at once. */
    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long FAR_NANOS = Long.MAX_VALUE / 2;
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** It counts checks instead of time, so a pause of the process is no stall. */
    private static final int STALLED_CHECKS = 3;

    /** A worker that calls the application. */
    private static final class Watched {
        final Worker worker;
        final String stall;
        long calls;
        int checks;

        Watched(Worker worker, String stall) {
            this.worker = worker;
            this.stall = stall;
        }
    }

    final Worker worker;
    private final RecordHost host;

    // Both are complete before the thread starts.
    private final List<OpenCalls> calls = new ArrayList<>();
    private final List<Watched> watched = new ArrayList<>();

    private volatile long wakesAtNanos = System.nanoTime() + FAR_NANOS;
    private volatile boolean checksStalls;
    private long checkAtNanos = System.nanoTime();

    Timer(RecordHost host, String name) {
        this.host = host;
        this.worker = new Worker(host, name + "-timer", this::step);
    }

    OpenCalls newCalls(String what) {
        calls.add(new OpenCalls(host, this, what));
        return calls.getLast();
    }

    /** @param stall what has stalled, and its consequence */
    void watch(Worker caller, String stall) {
        watched.add(new Watched(caller, stall));
    }

    void wakeBy(long deadlineNanos) {
        if (deadlineNanos - wakesAtNanos < 0) {
            worker.wake();
        }
    }

    /** Called after {@link Worker#beginCall}. */
    void onCall() {
        if (!checksStalls) {
            checksStalls = true;
            worker.wake();
        }
    }

    private long step() {
        long now = System.nanoTime();
        wakesAtNanos = now + FAR_NANOS; // Any call that arrives during this step wakes the thread again.
        long wait = checkStalls(now);
        for (OpenCalls each : calls) {
            wait = Math.min(wait, each.expire(now));
        }
        if (wait == Worker.IDLE) {
            return wait;
        }
        wait = Math.max(wait, PAUSE_NANOS_MIN);
        wakesAtNanos = now + wait;
        return wait;
    }

    private long checkStalls(long now) {
        if (checksStalls && now - checkAtNanos >= 0) {
            checkAtNanos = now + CHECK_NANOS;
            checksStalls = false;
            watched.forEach(this::check);
        }
        return checksStalls ? Math.max(0, checkAtNanos - now) : Worker.IDLE;
    }

    private void check(Watched each) {
        long count = each.worker.calls();
        boolean inCall = count % 2 == 1;
        if (inCall || count != each.calls) {
            checksStalls = true;
        }
        each.checks = inCall && count == each.calls ? each.checks + 1 : 0;
        each.calls = count;
        if (each.checks == STALLED_CHECKS) {
            host.scope().log().warn(each.stall + ". " + BlockedCalls.describe(each.worker.thread()), null);
        }
    }
}
