package io.zab.runtime.continuous;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.FormationId;
import io.zab.message.SnapshotHeader;
import io.zab.runtime.apply.ApplyThread;
import io.zab.runtime.support.NodeLog;
import io.zab.runtime.support.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Copies a node's committed log into its backup folder, once the schedule of backups has started it. Thread-safe.
 *
 * <p><b>Invariant:</b> no thread of the node waits for the copy or calls its disk, and the copy keeps no log from being compacted. It
 * has a bounded queue, then reads the node's own log while that lasts, and else asks for a full backup.
 */
public final class LogCopy implements ApplyThread.History {
    private static final long SYNC_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long QUEUE_BYTES_MAX = 32 << 20;

    /** The {@code ClusterAdmin} of every node implements this. */
    public interface Owner {
        LogCopy logCopy();
    }

    /** What the copy needs from its node. Any thread may call it. */
    public interface Node {
        /** Returns the next batches of the node's own log, committed or not, or none if it no longer has them. */
        List<Batch> readLogAfter(Zxid position) throws IOException;

        /** Returns the encoded layouts of the active versions. */
        byte[] layouts() throws IOException;

        /** Returns whether this release certainly reads all commands of these earlier {@link #layouts}. */
        boolean reads(byte[] layouts) throws IOException;

        /** Returns the free space that a full backup leaves on its disk. */
        long reserveBytes();

        /** Returns whether the data disk has less than twice the reserve. */
        boolean isDiskTight();
    }

    private record Running(LogWriter.Target target, Runnable onBackupDue, Thread thread) {}

    private final Node node;
    private final NodeLog log;
    private final AppliedLog applied;
    private final BackupNeed need = new BackupNeed();
    private final AtomicBoolean cleanupDue = new AtomicBoolean();
    private final AtomicBoolean ranOutOfSpace = new AtomicBoolean();

    /** When the first record was applied that no round has taken yet, or 0. */
    private final AtomicLong waitingSince = new AtomicLong();

    /** When the first record was applied that a round has taken but not synced, or 0. */
    private volatile long unsyncedSince;

    private volatile long copiedBytes;
    private volatile @Nullable Running running;
    private volatile boolean closed;

    public LogCopy(Node node, @Nullable SnapshotHeader recovered, NodeLog log) {
        this.node = node;
        this.log = log;
        this.applied =
                new AppliedLog(Math.min(QUEUE_BYTES_MAX, Runtime.getRuntime().maxMemory() / 32));
        if (recovered != null) {
            applied.restore(recovered);
        }
    }

    // ---- The apply thread

    @Override
    public void onApplied(Batch batch) {
        Running copy = running;
        applied.add(batch, copy != null);
        if (copy != null && (markWaiting() || applied.isFilling())) {
            LockSupport.unpark(copy.thread());
        }
    }

    @Override
    public void onRestored(SnapshotHeader header) {
        applied.restore(header);
        wake();
    }

    /** The earlier backups may hold the state that was wrong. */
    @Override
    public void onRepaired() {
        Running copy = running;
        if (copy != null) {
            need.demand(applied.position(), "the node's state was repaired", now());
            wake();
        }
    }

    /** A backup is being taken at the applied position. A new file starts there, so that the earlier ones can go with the earlier backup. */
    public void onBackupCaptured() {
        if (running != null) {
            applied.cut();
        }
    }

    private boolean markWaiting() {
        return waitingSince.get() == 0 && waitingSince.compareAndSet(0, now());
    }

    private void wake() {
        Running copy = running;
        if (copy != null) {
            markWaiting();
            LockSupport.unpark(copy.thread());
        }
    }

    /** Never 0, which stands for no time. */
    private static long now() {
        return System.nanoTime() | 1;
    }

    // ---- The schedule of backups

    /**
     * Starts the copy, once. The node must have been ready, so that it has applied all that it copied before.
     *
     * @param onBackupDue asks for a call of {@link #whyBackupIsDue}, and must not block
     */
    public void start(Path folder, String clusterId, int nodeId, Runnable onBackupDue) {
        var target = new LogWriter.Target(folder, new FormationId(UUID.fromString(clusterId)), nodeId);
        Thread thread = Threads.daemon(log.threadName("backup-log"), this::run);
        running = new Running(target, onBackupDue, thread);
        markWaiting();
        try {
            thread.start();
        } catch (OutOfMemoryError noThread) {
            running = null;
            throw noThread;
        }
    }

    public boolean isStarted() {
        return running != null;
    }

    /** Returns why the log needs a full backup now, or null. It may read the folder. */
    public @Nullable String whyBackupIsDue() throws IOException {
        return need.check(running().target(), applied, copiedBytes, node::reads);
    }

    /** Reports a new full backup, after the outdated ones have been deleted. */
    public void onBackup(Path file, Zxid zxid) throws IOException {
        long fileBytes = Files.size(file);
        cleanupDue.set(true);
        wake();
        need.onBackup(zxid, fileBytes, copiedBytes);
    }

    /** Deletes log files after a full backup has failed, if its disk is full. Returns whether another attempt may succeed. */
    public boolean makeRoomForBackup() throws IOException {
        Path folder = running().target().folder();
        boolean freed = LogCleanup.makeRoomForBackup(folder, node.reserveBytes());
        if (freed) {
            ranOutOfSpace.set(true);
            need.demand(applied.position(), "log files were deleted to make room", now());
            log.warn("the disk of " + folder + " is full, so the oldest log files were deleted for a backup", null);
        }
        return freed;
    }

    /** Returns whether the folder's disk has been full since the last call. */
    public boolean hasRunOutOfSpace() {
        return ranOutOfSpace.getAndSet(false);
    }

    /** Returns the age of the oldest applied record that the folder could not restore, or zero. */
    public Duration lag() {
        long age = 0;
        // In the order in which a record passes through them, so that none is missed.
        for (long since : new long[] {waitingSince.get(), unsyncedSince, need.sinceNanos()}) {
            age = since == 0 ? age : Math.max(age, Math.max(1, now() - since));
        }
        return Duration.ofNanos(age);
    }

    private Running running() {
        return Objects.requireNonNull(running, "start() has not been called");
    }

    // ---- The node's end

    /** Makes the thread copy what is left, and end. The apply thread calls this last. */
    @Override
    public void onEnd() {
        closed = true;
        wake();
    }

    /** Returns the copy's thread, if any. Do not interrupt it: that closes its file, and so waits for a disk that hangs. */
    public List<Thread> threads() {
        Running copy = running;
        return copy == null ? List.of() : List.of(copy.thread());
    }

    // ---- The copy's thread

    private void run() {
        Running copy = running();
        Path folder = copy.target().folder();
        Copier copier = new Copier(applied, node::readLogAfter, copy.target(), bytes -> requireSpace(folder, bytes));
        DeletedFiles deleted = new DeletedFiles(folder);
        long syncAt = System.nanoTime();
        int failures = 0;
        while (true) {
            awaitWork(syncAt, failures == 0);
            boolean last = closed;
            boolean sync = last || System.nanoTime() - syncAt >= 0;
            long began = System.nanoTime();
            try {
                copyRound(copier, deleted, sync);
                syncAt = sync ? began + SYNC_NANOS : syncAt;
                if (failures > 1) {
                    log.info("the copy of the log to " + folder + " works again");
                }
                failures = 0;
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                // A file that another node or an operator has deleted is simply begun again.
                boolean again = failures == 0 && e instanceof NoSuchFileException;
                failures = again ? 1 : Math.max(2, failures + 1);
                syncAt = System.nanoTime() + (again ? 0 : RETRY_NANOS);
                last &= !again;
                if (!again) {
                    log.warnRateLimited(
                            "log copy",
                            "cannot copy the log to " + folder + ", and will retry. The node goes on: " + e);
                }
            }
            if (last) {
                return;
            }
            if (need.takeNews(copiedBytes)) {
                copy.onBackupDue().run();
            }
        }
    }

    private void awaitWork(long syncAt, boolean healthy) {
        while (!closed && !(healthy && applied.isFilling())) {
            long left = syncAt - System.nanoTime();
            if (waitingSince.get() == 0 && unsyncedSince == 0) {
                LockSupport.park(this);
            } else if (left > 0) {
                LockSupport.parkNanos(this, left);
            } else {
                return;
            }
        }
    }

    private void copyRound(Copier copier, DeletedFiles deleted, boolean sync) throws IOException {
        if (unsyncedSince == 0) {
            long since = waitingSince.get();
            unsyncedSince = since == 0 ? now() : since;
        }
        waitingSince.set(0);
        boolean cleanup = sync && cleanupDue.get();
        Position end = applied.position();
        copier.copyThrough(end, node.layouts(), sync);
        copiedBytes = copier.bytes();
        Position start = copier.takeStart();
        if (start != null) {
            need.demand(start, null, unsyncedSince);
        }
        if (cleanup) {
            cleanupDue.set(false);
            deleteUnneeded();
        }
        if (sync) {
            // What has gone with a new backup was outdated.
            if (deleted.check() && !cleanup) {
                need.demand(end, null, unsyncedSince);
            }
            unsyncedSince = 0;
        }
    }

    private void deleteUnneeded() {
        Path folder = running().target().folder();
        try {
            LogCleanup.deleteUnneeded(folder);
        } catch (IOException | RuntimeException e) {
            log.warn("cannot delete old log files. Check the permissions of " + folder + ": " + e, null);
        }
    }

    /** The folder may be on the data disk, whose node rejects writes below the reserve. */
    private void requireSpace(Path folder, long bytes) throws IOException {
        long wanted = bytes + (node.isDiskTight() ? 2 * node.reserveBytes() : 0);
        long usable = LogCleanup.usableBytes(folder);
        if (usable < wanted) {
            ranOutOfSpace.set(true);
            if (!LogCleanup.makeRoomForLog(folder, wanted)) {
                if (LogCleanup.wouldBackupMakeRoom(folder, wanted)) {
                    need.demand(applied.position(), "the log has filled its disk", unsyncedSince);
                }
                throw new IOException("its disk has only " + usable + " bytes free");
            }
            log.warnRateLimited(
                    "log copy space", "the disk of " + folder + " is full, so the oldest log files were deleted");
        }
    }
}
