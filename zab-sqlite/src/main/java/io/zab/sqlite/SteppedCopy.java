package io.zab.sqlite;

import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * Copies a view to the data disk, and fsyncs each step while it copies the next. SQLite syncs only at the end, and the log's fsyncs would
 * wait behind the whole copy.
 */
final class SteppedCopy implements AutoCloseable {
    /** At most two steps are unsynced. */
    private static final long STEP_BYTES = 3 << 20;

    private final Path target;
    private final Fsync fsync;
    private final AsynchronousFileChannel file;
    private final ExecutorService syncer = Executors.newSingleThreadExecutor(task -> {
        return Thread.ofPlatform().daemon().name("zab-sqlite-copy").unstarted(task);
    });

    private CompletableFuture<?> lastSync = CompletableFuture.completedFuture(true);
    private long stepStart;

    /** The driver's native loop cannot be stopped, and does not expect an exception. */
    private volatile @Nullable Throwable failure;

    private SteppedCopy(Path target, Fsync fsync) throws IOException {
        this.target = target;
        this.fsync = fsync;
        file = AsynchronousFileChannel.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }

    static void write(Database view, Path target, Fsync fsync) throws IOException, SQLException {
        try (var copy = new SteppedCopy(target, fsync)) {
            view.copyTo(target, (_, _) -> copy.onProgress());
        }
    }

    private void onProgress() {
        try {
            long size = file.size();
            if (size - stepStart >= STEP_BYTES) {
                stepStart = size;
                lastSync.join();
                lastSync = CompletableFuture.runAsync(this::sync, syncer);
            }
        } catch (Throwable t) {
            failure = t;
        }
    }

    private void sync() {
        try {
            fsync.force(target, file);
        } catch (IOException e) {
            failure = e;
        }
    }

    /** Reports a failed step, because SQLite's own fsync may not get that error again. */
    @Override
    public void close() throws IOException {
        try (file) {
            syncer.shutdown();
            lastSync.join();
        }
        if (failure != null) {
            throw new IOException("Cannot sync " + target + ": " + failure + ". Check the data disk", failure);
        }
    }
}
