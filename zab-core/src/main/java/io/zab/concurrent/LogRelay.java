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

    private static final String THREAD_NAME = "zab-logger";
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    /** Checks are counted instead of time, so a pause of the process does not end a wait. */
    private static final int BLOCKED_CHECKS_MAX = 5;

    private static final long VIRTUAL_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long END_NANOS = TimeUnit.SECONDS.toNanos(1);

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
    private volatile boolean stuck;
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

    /** The last user waits up to a second for the remaining lines. */
    public static void release() {
        LogRelay last =
                Pinned.findLocked(LogRelay.class, () -> USERS.decrementAndGet() == 0 ? CURRENT.getAndSet(null) : null);
        if (last != null) {
            last.ending = true;
            LockSupport.unpark(last.writer);
            Waiting.forEnd(last.writer, System.nanoTime() + END_NANOS);
        }
    }

    static void write(Runnable line) {
        LogRelay relay = CURRENT.get();
        if (relay == null || relay.writer.equals(Thread.currentThread()) || !relay.tryWrite(line)) {
            line.run();
        }
    }

    private boolean tryWrite(Runnable write) {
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
        await(line, /* mayLeave= */ ahead < LINES_MAX);
        return true;
    }

    private void await(Line line, boolean mayLeave) {
        Line blockedOn = null;
        int checks = 0;
        // A pinned caller must give its carrier back in the end, because the appender's lock may need it.
        boolean virtual = Thread.currentThread().isVirtual();
        long until = System.nanoTime() + VIRTUAL_WAIT_NANOS;
        while (!(stuck && (mayLeave || (virtual && System.nanoTime() - until >= 0)))
                && !Waiting.uninterruptibly(
                        System.nanoTime() + CHECK_NANOS, left -> line.written.await(left, TimeUnit.NANOSECONDS))) {
            Line now = writer.getState() == Thread.State.RUNNABLE ? null : writing;
            checks = now != null && now.equals(blockedOn) ? checks + 1 : 0;
            blockedOn = now;
            if (checks == BLOCKED_CHECKS_MAX) {
                stuck = true;
            }
        }
    }

    private void writeLines() {
        while (!(ending && unwritten.compareAndSet(0, Integer.MIN_VALUE))) {
            Line line = lines.poll();
            if (line != null) {
                writeAs(line);
            } else {
                stuck = false;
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
        } catch (RuntimeException | Error e) {
            // The logger has failed, so there is no way to report this.
        } finally {
            writer.setName(THREAD_NAME);
            writing = null;
            unwritten.decrementAndGet();
            line.written.countDown();
        }
    }
}
