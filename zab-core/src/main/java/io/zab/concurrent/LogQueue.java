package io.zab.concurrent;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Writes lines on a thread of its own, because a log can block for any time: its pipe may be full, or its lock stuck behind a virtual
 * thread. Adding a line never waits and takes no lock. Above {@link #BYTES_MAX}, lines are dropped and counted. Thread-safe.
 */
public final class LogQueue {
    /** The queue of all nodes and clients in this JVM. */
    public static final LogQueue SHARED = new LogQueue("zab-logger");

    static final long BYTES_MAX = 8 << 20;
    private static final int BYTES_PER_LINE = 256;
    private static final int LINES_PER_REPORT = 1000;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);
    private static final ScopedValue<Boolean> URGENT = ScopedValue.newInstance();

    private record Line(Runnable write, long bytes, String threadName) {}

    private final String name;
    private final Queue<Line> urgentLines = new ConcurrentLinkedQueue<>();
    private final Queue<Line> lines = new ConcurrentLinkedQueue<>();
    private final AtomicLong addedBytes = new AtomicLong();
    private final AtomicLong writtenBytes = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private final Signal progress = new Signal();
    private final AtomicLong users = new AtomicLong();
    /** It is written under this object's monitor. */
    private volatile @Nullable Thread writer;

    public LogQueue(String threadName) {
        this.name = threadName;
    }

    /** Runs an action whose lines overtake the others in every queue, and have capacity of their own. */
    public static void urgently(Runnable action) {
        ScopedValue.where(URGENT, true).run(action);
    }

    /** Keeps the thread running until the matching {@link #release}. Without that thread, callers write their own lines. */
    public void retain() {
        Pinned.runLocked(this, () -> {
            if (writer == null) {
                writer = Thread.ofPlatform()
                        .name(name)
                        .daemon()
                        .inheritInheritableThreadLocals(false)
                        .start(this::run);
            }
            users.incrementAndGet();
        });
    }

    /** After the last release, the thread ends once it has written all lines. */
    public void release() {
        users.decrementAndGet();
        LockSupport.unpark(writer);
    }

    /** Queues the writing of {@code count} lines, which keep about {@code bytes} of the heap until then. */
    public void add(int count, long bytes, Runnable write) {
        boolean urgent = URGENT.isBound();
        if (writer == null) {
            write.run();
        } else if (addedBytes.get() - writtenBytes.get() >= (urgent ? 2 * BYTES_MAX : BYTES_MAX)) {
            dropped.addAndGet(count);
        } else {
            var line = new Line(
                    urgent ? () -> urgently(write) : write,
                    BYTES_PER_LINE + bytes,
                    Thread.currentThread().getName());
            addedBytes.addAndGet(line.bytes);
            try {
                (urgent ? urgentLines : lines).add(line);
            } catch (OutOfMemoryError e) {
                writtenBytes.addAndGet(line.bytes);
                throw e;
            }
            Thread running = writer;
            if (running != null) {
                LockSupport.unpark(running);
            } else {
                drain(); // The thread has ended meanwhile.
            }
        }
    }

    /** Waits for the lines that are queued now, or for the timeout. */
    public void flush(Duration timeout) {
        long until = System.nanoTime() + timeout.toNanos();
        long added = addedBytes.get();
        Waiting.uninterruptibly(until, _ -> progress.await(until, () -> writtenBytes.get() >= added));
    }

    /** Waits up to a second for the queued lines, and for the end of a thread that has no user left. */
    public void flushAtClose() {
        Thread last = writer;
        if (last != null && users.get() == 0) {
            Waiting.forEnd(last, System.nanoTime() + CLOSE_TIMEOUT.toNanos());
        } else {
            flush(CLOSE_TIMEOUT);
        }
    }

    private void run() {
        while (!endIfUnused()) {
            drain();
            Thread.interrupted(); // An appender may have set it.
            if (users.get() > 0 && urgentLines.isEmpty() && lines.isEmpty()) {
                LockSupport.park(this);
            }
        }
        drain();
    }

    private synchronized boolean endIfUnused() {
        if (users.get() == 0 && urgentLines.isEmpty() && lines.isEmpty()) {
            writer = null;
        }
        return writer == null;
    }

    private void drain() {
        Line line;
        for (long count = 1; (line = urgentLines.poll()) != null || (line = lines.poll()) != null; count++) {
            try {
                write(line, count % LINES_PER_REPORT == 0);
            } catch (RuntimeException | Error _) {
                // The log has failed, so there is no way to report this.
            }
        }
    }

    /** The line shows the name of the thread that has added it. */
    private void write(Line line, boolean reportIsDue) {
        Thread self = Thread.currentThread();
        String ownName = self.getName();
        try {
            self.setName(line.threadName);
            line.write.run();
        } finally {
            writtenBytes.addAndGet(line.bytes);
            self.setName(ownName);
            progress.wakeAll();
        }
        long lost = reportIsDue || lines.isEmpty() ? dropped.getAndSet(0) : 0;
        if (lost > 0) {
            urgently(() -> LoggerFactory.getLogger("io.zab")
                    .warn("{} lines were dropped, because the output was blocked or too slow", lost));
        }
    }
}
