package io.zab.runtime.log;

import io.zab.concurrent.Waiting;
import io.zab.runtime.support.Threads;
import io.zab.storage.Background;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs a store's housekeeping on a thread that exists only while there is work. Confined to the log thread. */
public final class StorageThread implements Background {
    private static final long END_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final String name;
    private @Nullable Thread latest;

    public StorageThread(String name) {
        this.name = name;
    }

    @Override
    public void start(Steps steps) throws IOException {
        try {
            Thread thread = Threads.daemon(name, () -> run(steps));
            thread.start();
            latest = thread;
        } catch (OutOfMemoryError _) {
            steps.runAll();
        }
    }

    private static void run(Steps steps) {
        try {
            steps.runAll();
        } catch (IOException | RuntimeException | Error _) {
            // The store throws this at the log thread's next call, which stops the node.
        }
    }

    @Override
    public void close() {
        Thread thread = latest;
        if (thread != null) {
            Waiting.uninterruptibly(System.nanoTime() + END_NANOS, left -> {
                TimeUnit.NANOSECONDS.timedJoin(thread, left);
                return !thread.isAlive();
            });
        }
    }
}
