package io.zab.runtime.ondisk;

import io.zab.concurrent.Waiting;
import io.zab.runtime.support.Nanos;
import io.zab.runtime.support.Threads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Logs that a database is still being opened. The node has no thread yet that could report it. */
final class OpenProgress implements AutoCloseable {
    static final Duration INTERVAL = Duration.ofSeconds(10);

    private final CountDownLatch opened = new CountDownLatch(1);
    private final Thread thread;

    /** Watches the calling thread. */
    OpenProgress(Path folder, Duration interval, String threadName, Consumer<String> log) {
        Thread opener = Thread.currentThread();
        long began = System.nanoTime();
        thread = Threads.daemon(threadName, () -> {
            try {
                while (!opened.await(interval.toNanos(), TimeUnit.NANOSECONDS)) {
                    log.accept("still opening the database in " + folder + " after "
                            + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began) + " s; " + Waiting.at(opener));
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
        thread.start();
    }

    @Override
    public void close() {
        opened.countDown();
        Waiting.forEnd(thread, Nanos.until(INTERVAL));
    }
}
