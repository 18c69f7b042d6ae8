package io.zab.runtime.continuous;

import io.zab.Zxid;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Decides when the copied log needs a full backup before the schedule does. Thread-safe, and takes no lock. */
final class BackupNeed {
    /** A replay of this much log takes about a second, which is no reason for a backup. */
    private static final long LOG_BYTES_MIN = 64 << 20;

    private static final int LOG_TO_BACKUP_MAX = 4;

    /**
     * A position from which the copy is only useful with a backup.
     *
     * @param reason null if the earlier files may lead there
     * @param sinceNanos when the oldest record was applied that this leaves without a backup
     */
    private record Demand(Position position, @Nullable String reason, long sinceNanos) {}

    interface Release {
        boolean reads(byte[] layouts) throws IOException;
    }

    private final AtomicReference<@Nullable Demand> demand = new AtomicReference<>();

    private final AtomicBoolean news = new AtomicBoolean();
    private volatile boolean lengthReported;

    /** The count of copied bytes from which the log is too long. */
    private volatile long bytesMax = Long.MAX_VALUE;

    /** @param reason why only a new backup will do, or null if the folder may have one that leads to the position */
    void demand(Position position, @Nullable String reason, long sinceNanos) {
        Demand before = demand.getAndUpdate(old -> old == null
                ? new Demand(position, reason, sinceNanos)
                : new Demand(
                        position.zxid().isAfter(old.position().zxid()) ? position : old.position(),
                        old.reason() == null ? reason : old.reason(),
                        old.sinceNanos()));
        if (before == null || reason == null || before.reason() == null) {
            news.set(true);
        }
    }

    /** Returns whether a new reason for a backup may have arisen since the last call. The schedule spaces the retries of an old one. */
    boolean takeNews(long copiedBytes) {
        boolean grown = !lengthReported && isLogLong(copiedBytes);
        if (grown) {
            lengthReported = true;
        }
        return news.getAndSet(false) || grown;
    }

    /** Returns since when records have lacked a backup, or 0. */
    long sinceNanos() {
        Demand open = demand.get();
        return open == null ? 0 : open.sinceNanos();
    }

    private boolean isLogLong(long copiedBytes) {
        return copiedBytes >= bytesMax;
    }

    /** Returns why a backup is due, or null. After a start or a failure of the copy, it reads the newest backup and its log. */
    @Nullable
    String check(LogWriter.Target target, AppliedLog applied, long copiedBytes, Release release) throws IOException {
        Demand open = demand.get();
        if (open != null) {
            if (open.reason() != null) {
                return open.reason();
            }
            Period period =
                    ClusterFiles.ofNode(target.folder(), target.cluster()).find(Moment.END, applied::contains);
            if (period == null
                    || period.end().zxid().isBefore(open.position().zxid())
                    || !applied.contains(period.end().place())) {
                return "no backup leads to the log after " + open.position().zxid();
            }
            for (byte[] layouts : period.readLayouts()) {
                if (!release.reads(layouts)) {
                    return "this release has changed or removed commands that the log may hold";
                }
            }
            demand.compareAndSet(open, null);
            limitLog(Files.size(period.backup()), copiedBytes - period.logBytes());
        }
        return isLogLong(copiedBytes) ? "the log since the last one would take much longer to replay" : null;
    }

    void onBackup(Zxid zxid, long fileBytes, long copiedBytes) {
        demand.updateAndGet(open -> open != null && open.position().zxid().isAfter(zxid) ? open : null);
        limitLog(fileBytes, copiedBytes);
    }

    private void limitLog(long fileBytes, long copiedAtBackup) {
        bytesMax = copiedAtBackup + Math.max(LOG_BYTES_MIN, LOG_TO_BACKUP_MAX * fileBytes);
        lengthReported = false;
    }
}
