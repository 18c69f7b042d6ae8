package io.zab.storage.disk;

import io.zab.concurrent.RelayedLogger;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Frees the space of deleted files on a background thread, which runs only while there is work.
 *
 * <p>A POSIX file system frees a file's blocks when its last descriptor closes. That can take a millisecond per
 * megabyte, and with online discard it keeps the device busy for as long. The caller therefore deletes a large file
 * while it is open and passes the descriptor here. Thread-safe.
 */
final class SpaceReclaimer implements AutoCloseable {
    private static final Logger LOG = RelayedLogger.of(SpaceReclaimer.class);

    /** The most space that is freed at once. Smaller files are not worth the background thread. */
    static final long STEP_BYTES = 2 << 20;

    /** After each step, the thread leaves the disk to the log for this long. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(4);
    /** With a longer queue, the thread does not pause. */
    private static final int PAUSED_FILES_MAX = 8;
    /** With a longer queue, the caller frees the space itself. */
    private static final int QUEUED_FILES_MAX = 32;

    private static final long CLOSE_MILLIS = 2_000;

    private record Deleted(FileChannel channel, boolean shrink) {}

    private final ArrayDeque<Deleted> queue = new ArrayDeque<>();
    private @Nullable Thread thread;
    private boolean closed;

    /**
     * Takes ownership of the descriptor of a deleted file.
     *
     * @param shrink whether to truncate the file in steps. This is safe only if the deletion is durable and the file has
     *     no other name or reader
     */
    void reclaim(FileChannel channel, boolean shrink) {
        if (!enqueue(new Deleted(channel, shrink))) {
            free(new Deleted(channel, false));
        }
    }

    private synchronized boolean enqueue(Deleted file) {
        if (closed || queue.size() >= QUEUED_FILES_MAX) {
            return false;
        }
        if (thread == null) {
            try {
                Thread started =
                        Thread.ofPlatform().daemon().name("zab-reclaim").start(this::run);
                thread = started;
            } catch (OutOfMemoryError _) {
                return false; // No thread could be created.
            }
        }
        return queue.add(file);
    }

    private void run() {
        for (Deleted file = next(); file != null; file = next()) {
            free(file);
        }
    }

    private synchronized @Nullable Deleted next() {
        Deleted file = queue.poll();
        if (file == null) {
            thread = null;
        }
        return file;
    }

    private void free(Deleted file) {
        try (FileChannel channel = file.channel) {
            long size = file.shrink ? channel.size() : 0;
            for (size -= STEP_BYTES; size > 0 && !isUrgent(); size -= STEP_BYTES) {
                channel.truncate(size);
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        } catch (IOException | RuntimeException | Error e) {
            // The file holds no needed data. A failing disk is detected by the log's writes.
            LOG.debug("Could not free the space of a deleted file", e);
        }
    }

    private synchronized boolean isUrgent() {
        return closed || queue.size() > PAUSED_FILES_MAX;
    }

    /** Frees the remaining files without pausing, and waits up to two seconds for that. */
    @Override
    public void close() {
        Thread running;
        synchronized (this) {
            closed = true;
            running = thread;
        }
        if (running != null) {
            try {
                running.join(CLOSE_MILLIS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
