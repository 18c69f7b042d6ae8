package io.zab.zookeeper.internal.monitor;

import io.zab.concurrent.ThreadLimit;
import java.io.File;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Measures a data directory on another thread, so that a stalled disk does not stall the clients. */
final class DirectorySizes {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long WAIT_MILLIS = 50;

    record Sizes(long snapshots, long log) {}

    private final String directory;
    private volatile Sizes last;
    private @Nullable Thread measuring;
    private long startedAt;

    DirectorySizes(String directory) {
        this.directory = directory;
        this.last = measure();
    }

    /** Returns the previous sizes if the disk does not answer at once, or no thread is available. Only the server's thread may call it. */
    Sizes get() {
        if (measuring == null || (!measuring.isAlive() && System.nanoTime() - startedAt >= INTERVAL_NANOS)) {
            startedAt = System.nanoTime();
            var _ = ThreadLimit.tryStart(this::measureInBackground);
        }
        return last;
    }

    private void measureInBackground() {
        measuring = Thread.ofPlatform().daemon().name("zab-zookeeper-dirs").unstarted(() -> last = measure());
        measuring.start();
        try {
            measuring.join(WAIT_MILLIS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private Sizes measure() {
        return new Sizes(sizeOf("snapshots"), sizeOf("log"));
    }

    private long sizeOf(String folder) {
        File[] files = new File(directory, folder).listFiles();
        return files == null ? 0 : Stream.of(files).mapToLong(File::length).sum();
    }
}
