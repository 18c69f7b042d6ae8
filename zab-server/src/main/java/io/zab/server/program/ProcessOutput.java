package io.zab.server.program;

import io.zab.concurrent.LogQueue;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The standard output or error of this process. While the process runs a node, a write only joins a queue. So a pipe that is not read
 * blocks no thread, whichever library prints or logs on it. Thread-safe.
 */
public final class ProcessOutput extends PrintStream {
    private static final long EXIT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** It is empty if a command runs within another program. */
    private static volatile List<ProcessOutput> installed = List.of();

    private final PrintStream target;
    private final LogQueue queue;
    private volatile boolean failed;

    private ProcessOutput(PrintStream target, String threadName) {
        super(target);
        this.target = target;
        this.queue = new LogQueue(threadName);
    }

    /** Replaces {@link System#out} and {@link System#err}. */
    public static void install() {
        installed = List.of(new ProcessOutput(System.out, "zab-stdout"), new ProcessOutput(System.err, "zab-stderr"));
        // A plain PrintStream passes a line on with its end in one call, so no half of it is dropped.
        System.setOut(new PrintStream(installed.getFirst(), true, Terminal.charset()));
        System.setErr(new PrintStream(installed.getLast(), true, Terminal.charset()));
    }

    /** Queues all further output. Other commands must not call this, because their results may not be dropped. */
    public static void startQueueing() {
        installed.forEach(output -> output.queue.retain());
    }

    /** Waits a few seconds at most for the queued output. */
    public static void flushAtExit() {
        long until = System.nanoTime() + EXIT_NANOS;
        LogQueue.SHARED.flush(Duration.ofNanos(until - System.nanoTime()));
        installed.forEach(output -> output.queue.flush(Duration.ofNanos(until - System.nanoTime())));
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        byte[] copy = Arrays.copyOfRange(bytes, offset, offset + length);
        queue.add(1, length, () -> {
            target.write(copy, 0, length);
            failed = target.checkError(); // This also flushes.
        });
    }

    /** Each write is flushed. */
    @Override
    public void flush() {}

    @Override
    public boolean checkError() {
        return failed;
    }
}
