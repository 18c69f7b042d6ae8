package io.zab.runtime.backup;

import io.zab.DeadlinePassedException;
import io.zab.NodeClosedException;
import io.zab.OverloadedException;
import io.zab.Snapshot;
import io.zab.ZabException;
import io.zab.Zxid;
import io.zab.concurrent.ZabFuture;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.Applier;
import io.zab.runtime.apply.StateMachineRunner;
import io.zab.runtime.continuous.LogCopy;
import io.zab.runtime.request.Callbacks;
import io.zab.runtime.request.PendingRead;
import io.zab.runtime.request.RequestExceptions;
import io.zab.runtime.status.NodeScope;
import io.zab.runtime.support.Nanos;
import io.zab.storage.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Starts a node's backups, bounds their number, and ends them when the node stops. Thread-safe. */
public final class OnlineBackups {
    /** Each backup has up to five threads and keeps a view of the state in memory. */
    private static final int RUNNING_MAX = 4;

    /** This includes the writers of failed backups, which hang until their disk answers. */
    private static final int WRITERS_MAX = 16;

    static final String NOT_WRITTEN = "No backup was written: ";

    /** The state of all state machines at one zxid. */
    public record View(SnapshotHeader header, int format, Snapshot state) {}

    /** Admits the read that captures the view, like any other read. */
    public interface Admission {
        /** Returns the read's future. The message of a rejection starts with {@code prefix}. */
        <T extends @Nullable Object> CompletableFuture<T> admit(PendingRead<T> read, String prefix);
    }

    private final Applier applier;
    private final StateMachineRunner runner;
    private final Callbacks callbacks;
    private final NodeScope scope;
    private final Store store;
    private final long reserveBytes;
    private final LogCopy logCopy;

    // Guarded by this.
    private final List<BackupJob> jobs = new ArrayList<>();
    private boolean closed;

    public OnlineBackups(
            Applier applier,
            StateMachineRunner runner,
            Callbacks callbacks,
            Store store,
            long reserveBytes,
            LogCopy logCopy,
            NodeScope scope) {
        this.logCopy = logCopy;
        this.scope = scope;
        this.applier = applier;
        this.runner = runner;
        this.callbacks = callbacks;
        this.store = store;
        this.reserveBytes = reserveBytes;
    }

    public LogCopy logCopy() {
        return logCopy;
    }

    public synchronized CompletableFuture<Zxid> start(
            Path file, Duration deadline, Admission admission, BooleanSupplier diskLow) {
        jobs.removeIf(job -> !job.writer().isAlive() && job.otherThreads().noneMatch(Thread::isAlive));
        ZabException refusal = refusal(file, deadline);
        if (refusal != null) {
            scope.log().metrics().beginBackup().end(refusal);
            return ZabFuture.failed(refusal);
        }
        long until = Nanos.until(deadline);
        BackupJob job = new BackupJob(
                file,
                deadline,
                until,
                reserveBytes,
                diskLow,
                () -> isTight(store, reserveBytes),
                runner.views(),
                views -> admission.admit(
                        new PendingRead<@Nullable View>(null, _ -> capture(views), deadline, until, callbacks.stages()),
                        NOT_WRITTEN),
                callbacks,
                scope.log());
        jobs.add(job);
        job.start();
        return job.future();
    }

    /** Whether the data disk is near its reserve or below it. The node's periodic sample may not show a new copy yet. */
    static boolean isTight(Store store, long reserveBytes) {
        try {
            return store.usableBytes() / 2 < reserveBytes;
        } catch (IOException _) {
            return false;
        }
    }

    private @Nullable ZabException refusal(Path file, Duration deadline) {
        if (closed) {
            return closedException();
        }
        if (!deadline.isPositive()) {
            return new DeadlinePassedException(
                    NOT_WRITTEN + "the deadline of " + Nanos.millis(deadline) + " ms had already passed");
        }
        if (jobs.stream().filter(BackupJob::isWriting).count() >= WRITERS_MAX) {
            return new OverloadedException(
                    NOT_WRITTEN + WRITERS_MAX + " earlier backups still wait for their disks. Check those disks");
        }
        return jobs.stream().filter(job -> job.competesWith(file)).count() < RUNNING_MAX
                ? null
                : new OverloadedException(
                        NOT_WRITTEN + RUNNING_MAX + " backups are being written. Retry when they have ended");
    }

    /** Takes the view, or returns null if the bootstrap has not been applied yet. Apply thread, between two batches. */
    private @Nullable View capture(BackupViews views) {
        if (!runner.skipped().isEmpty()) {
            throw new ZabException(NOT_WRITTEN + runner.skipped().describe() + ". Take the backup on a voter");
        }
        SnapshotHeader header = applier.snapshotHeader();
        if (header == null) {
            return null;
        }
        Snapshot state = views.capture(runner);
        logCopy.onBackupCaptured();
        return new View(header, runner.snapshotFormat(), state);
    }

    private NodeClosedException closedException() {
        return new NodeClosedException(
                NOT_WRITTEN + RequestExceptions.describeEnd(scope.stop().describeFailure()));
    }

    /** Fails the running backups and rejects new ones. */
    public void close() {
        List<BackupJob> running;
        synchronized (this) {
            closed = true;
            running = List.copyOf(jobs);
        }
        running.forEach(job -> job.fail(closedException()));
    }

    /** Returns the threads that may still be running, except the {@link #writers}. */
    public synchronized List<Thread> threads() {
        return jobs.stream().flatMap(BackupJob::otherThreads).toList();
    }

    /** Returns the threads that call the backups' disks. Do not interrupt one: that closes its file, and so waits for a disk that hangs. */
    public synchronized List<Thread> writers() {
        return Stream.concat(logCopy.threads().stream(), jobs.stream().map(BackupJob::writer))
                .toList();
    }
}
