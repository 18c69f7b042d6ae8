package io.zab.concurrent;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Writes log lines on a thread of its own, because an appender's lock can be stuck behind a virtual thread that has no carrier.
 * The nodes and clients of a JVM share it. While there are none, callers write their own lines. Thread-safe.
 *
 * <p>A caller waits until its line is written, as it would without the relay. It stops waiting once the writer waits for a
 * lock, and then no caller waits until the writer has caught up. No line is dropped: above {@link #LINES_MAX}, callers wait again.
 */
public final class LogRelay {
    static final int LINES_MAX = 16_384;

    /** For how many checks the writer may wait in one line. Checks are counted instead of time, so a pause of the process ends no wait. */
    enum Patience {
        SHORT(5),
        /** Outlasts an appender that is only slow. */
        LONG(200);

        private final int checks;

        Patience(int checks) {
            this.checks = checks;
        }
    }

    private static final String THREAD_NAME = "zab-logger";
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long VIRTUAL_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Line(Runnable write, String threadName, CountDownLatch written) {}

    /** Both are written under the monitor of this class. */
    private static final AtomicReference<@Nullable LogRelay> CURRENT = new AtomicReference<>();

    private static final AtomicInteger USERS = new AtomicInteger();

    private final Queue<Line> lines = new ConcurrentLinkedQueue<>();
    /** The lines that are queued or being written. It is negative once the writer has ended. */
    private final AtomicInteger unwritten = new AtomicInteger();

    private final Thread writer = Thread.ofPlatform()
            .name(THREAD_NAME)
            .daemon()
            .inheritInheritableThreadLocals(false)
            .unstarted(this::writeLines);
    private volatile @Nullable Line writing;
    /** The most checks for which one line has blocked the writer since it last caught up. */
    private final AtomicInteger blockedChecks = new AtomicInteger();

    private volatile boolean ending;

    private LogRelay() {}

    /** Keeps the relay running until the matching {@link #release}. At the thread limit, callers write their own lines. */
    public static void retain() {
        Pinned.runLocked(LogRelay.class, () -> {
            USERS.incrementAndGet();
            if (CURRENT.get() == null) {
                LogRelay relay = new LogRelay();
                if (ThreadLimit.tryStart(relay.writer::start)) {
                    CURRENT.set(relay);
                }
            }
        });
    }

    /** The last user waits for the remaining lines, unless one of them takes about a second. */
    public static void release() {
        LogRelay last =
                Pinned.findLocked(LogRelay.class, () -> USERS.decrementAndGet() == 0 ? CURRENT.getAndSet(null) : null);
        if (last != null) {
            last.ending = true;
            LockSupport.unpark(last.writer);
            last.awaitEnd();
        }
    }

    private void awaitEnd() {
        int left = unwritten.get();
        int checks = 0;
        while (checks < Patience.LONG.checks && !Waiting.forEnd(writer, System.nanoTime() + CHECK_NANOS)) {
            int before = left;
            left = unwritten.get();
            checks = left < before ? 0 : checks + 1;
        }
    }

    static void write(Runnable line, Patience patience) {
        LogRelay relay = CURRENT.get();
        if (relay == null || relay.writer.equals(Thread.currentThread()) || !relay.tryWrite(line, patience)) {
            line.run();
        }
    }

    private boolean tryWrite(Runnable write, Patience patience) {
        Line line = new Line(write, Thread.currentThread().getName(), new CountDownLatch(1));
        int ahead = unwritten.getAndIncrement();
        if (ahead < 0) {
            return false;
        }
        try {
            lines.add(line);
        } catch (OutOfMemoryError e) {
            unwritten.decrementAndGet();
            throw e;
        }
        LockSupport.unpark(writer);
        await(line, patience, /* mayLeave= */ ahead < LINES_MAX);
        return true;
    }

    private void await(Line line, Patience patience, boolean mayLeave) {
        Line blockedOn = null;
        int checks = 0;
        // A pinned caller must give its carrier back in the end, because the appender's lock may need it.
        boolean virtual = Thread.currentThread().isVirtual();
        long until = System.nanoTime() + VIRTUAL_WAIT_NANOS;
        while (!(blockedChecks.get() >= patience.checks && (mayLeave || (virtual && System.nanoTime() - until >= 0)))
                && !Waiting.uninterruptibly(
                        System.nanoTime() + CHECK_NANOS, left -> line.written.await(left, TimeUnit.NANOSECONDS))) {
            Line now = writer.getState() == Thread.State.RUNNABLE ? null : writing;
            checks = now != null && now.equals(blockedOn) ? checks + 1 : 0;
            blockedOn = now;
            blockedChecks.accumulateAndGet(checks, Math::max);
        }
    }

    private void writeLines() {
        while (!(ending && unwritten.compareAndSet(0, Integer.MIN_VALUE))) {
            Line line = lines.poll();
            if (line != null) {
                writeAs(line);
            } else {
                blockedChecks.set(0);
                Thread.interrupted(); // An appender may have set it.
                LockSupport.park(this);
            }
        }
    }

    /** The line shows the name of the thread that has logged it. */
    private void writeAs(Line line) {
        writing = line;
        try {
            writer.setName(line.threadName);
            line.write.run();
        } catch (RuntimeException | Error _) {
            // The logger has failed, so there is no way to report this.
        } finally {
            writer.setName(THREAD_NAME);
            writing = null;
            unwritten.decrementAndGet();
            line.written.countDown();
        }
    }
}
