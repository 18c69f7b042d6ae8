package io.zab.embedded.internal.backup;

import io.zab.concurrent.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Where a node writes backups, how often, how many it keeps, and whether it also copies its log there. */
public record BackupPlan(Path directory, Duration interval, int keep, boolean continuous) {
    private static final long RESOLVE_NANOS = TimeUnit.SECONDS.toNanos(5);

    public BackupPlan(Path directory, Duration interval, int keep) {
        this(directory, interval, keep, false);
    }

    /** Whether the backups would be in {@code other}, also through symbolic links. Neither has to exist. */
    public boolean isInside(Path other) {
        Path absolute = directory.toAbsolutePath();
        CompletableFuture<Path> resolved = new CompletableFuture<>();
        Thread thread =
                Thread.ofPlatform().daemon().name("zab-backup-dir").start(() -> resolved.complete(real(absolute)));
        // A share that hangs must not keep the node from starting.
        Waiting.forEnd(thread, System.nanoTime() + RESOLVE_NANOS);
        return resolved.getNow(absolute.normalize()).startsWith(real(other.toAbsolutePath()));
    }

    private static Path real(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException _) {
            Path parent = path.getParent();
            return parent == null
                    ? path
                    : real(parent).resolve(path.getFileName()).normalize();
        }
    }
}
