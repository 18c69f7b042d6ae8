package io.zab.runtime.backup;

import io.zab.DeadlinePassedException;
import io.zab.NotAppliedException;
import io.zab.ZabException;
import io.zab.Zxid;
import io.zab.concurrent.Waiting;
import io.zab.concurrent.ZabFuture;
import io.zab.runtime.backup.OnlineBackups.View;
import io.zab.runtime.mount.OpenViews;
import io.zab.runtime.request.Callbacks;
import io.zab.runtime.support.Nanos;
import io.zab.runtime.support.NodeLog;
import io.zab.runtime.support.NodeMetrics;
import io.zab.runtime.support.Threads;
import io.zab.storage.BackupFile;
import io.zab.storage.ViewOutput;
import io.zab.storage.disk.NewFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One online backup. The writer takes {@link BackupViews} with a linearizable read, and makes all calls to the backup's disk.
 * A second thread enforces the deadline, because the disk or the application's {@code writeTo} may hang.
 */
final class BackupJob {
    /** A read that misses its deadline says why, so it gets this much longer to report that. */
    private static final long READ_GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long POLL_MILLIS = 20;

    private final Path file;
    private final Duration deadline;
    private final long deadlineNanos;
    private final long reserveBytes;
    private final BooleanSupplier diskLow;
    private final BooleanSupplier diskTight;
    private final OpenViews openViews;
    private final Function<BackupViews, CompletableFuture<@Nullable View>> read;
    private final Callbacks callbacks;
    private final NodeLog log;
    private final NodeMetrics.Span span;
    private final Thread writer;
    private final Thread timer;

    private final ZabFuture<Zxid> future;
    private final AtomicBoolean decided = new AtomicBoolean();
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean reading;
    private volatile boolean writing = true;
    private volatile List<Thread> viewThreads = List.of();

    /** Whether a restore has cancelled a view. Confined to the writer. */
    private boolean restarted;

    BackupJob(
            Path file,
            Duration deadline,
            long deadlineNanos,
            long reserveBytes,
            BooleanSupplier diskLow,
            BooleanSupplier diskTight,
            OpenViews openViews,
            Function<BackupViews, CompletableFuture<@Nullable View>> read,
            Callbacks callbacks,
            NodeLog log) {
        this.file = file;
        this.deadline = deadline;
        this.deadlineNanos = deadlineNanos;
        this.reserveBytes = reserveBytes;
        this.diskLow = diskLow;
        this.diskTight = diskTight;
        this.openViews = openViews;
        this.read = read;
        this.callbacks = callbacks;
        this.future = new ZabFuture<>(callbacks.stages());
        this.log = log;
        this.span = log.metrics().beginBackup();
        this.writer = Threads.daemon(log.threadName("backup"), this::run);
        this.timer = Threads.daemon(log.threadName("backup-deadline"), this::enforceDeadline);
    }

    void start() {
        try {
            timer.start();
            writer.start();
        } catch (OutOfMemoryError noThread) {
            writing = false;
            fail(unexpected(noThread));
        }
    }

    CompletableFuture<Zxid> future() {
        return future;
    }

    Thread writer() {
        return writer;
    }

    Stream<Thread> otherThreads() {
        return Stream.concat(Stream.of(timer), viewThreads.stream());
    }

    /** Whether this backup competes with a new one. Once it has failed and released its views, it only occupies its directory. */
    boolean competesWith(Path other) {
        boolean sameDirectory = file.toAbsolutePath()
                .resolveSibling("")
                .equals(other.toAbsolutePath().resolveSibling(""));
        return writing && (sameDirectory || isWanted() || viewThreads.stream().anyMatch(Thread::isAlive));
    }

    /** Whether the writer still holds its view or file. It may do so after the future has failed. */
    boolean isWriting() {
        return writing;
    }

    /** Fails the future, unless it has an outcome. The views and the writer then stop at their next write. Any thread. */
    void fail(Throwable cause) {
        decide(cause, () -> callbacks.fail(future, cause));
    }

    private boolean decide(@Nullable Throwable failure, Runnable completion) {
        if (!decided.compareAndSet(false, true)) {
            return false;
        }
        ended.countDown();
        span.end(failure);
        completion.run();
        return true;
    }

    private void enforceDeadline() {
        if (!awaitEnd(deadlineNanos) && !(reading && awaitEnd(deadlineNanos + READ_GRACE_NANOS))) {
            fail(new DeadlinePassedException(OnlineBackups.NOT_WRITTEN + file + " was not complete within the deadline"
                    + " of " + Nanos.millis(deadline) + " ms. Retry with a longer deadline"));
        }
    }

    private boolean awaitEnd(long untilNanos) {
        return Waiting.uninterruptibly(untilNanos, left -> ended.await(left, TimeUnit.NANOSECONDS));
    }

    private void run() {
        try {
            Zxid zxid;
            try {
                zxid = write();
            } finally {
                writing = false;
            }
            if (!decide(null, () -> callbacks.complete(future, zxid))) {
                Files.deleteIfExists(file);
            }
        } catch (ExecutionException e) {
            fail(e.getCause() instanceof ZabException refusal ? refusal : unexpected(e));
        } catch (ZabException e) {
            fail(e);
        } catch (Throwable t) {
            log.debug("the backup {} failed: {}", file, t.toString());
            fail(unexpected(t));
        }
    }

    private ZabException unexpected(Throwable cause) {
        return new ZabException(OnlineBackups.NOT_WRITTEN + "writing " + file + " failed: " + cause, cause);
    }

    /** Begins again if a restore cancels the view. */
    private Zxid write() throws IOException, ExecutionException, InterruptedException {
        while (true) {
            OpenViews.Group views = openViews.newGroup();
            try {
                return write(views);
            } catch (IOException | RuntimeException e) {
                if (!views.isCancelled()) {
                    throw e;
                }
                requireWanted();
                restarted = true;
            }
        }
    }

    private Zxid write(OpenViews.Group group) throws IOException, ExecutionException, InterruptedException {
        // The views close first, because deleting the file may hang.
        try (NewFile target = NewFile.create(file);
                BackupViews views =
                        new BackupViews(group, this::requireWanted, new LowDiskLimit(diskLow), log::threadName)) {
            viewThreads = views.threads();
            View view = takeView(views);
            views.start();
            ViewOutput.Check syncs = views.hasDatabase() ? LowDiskLimit.earlySyncs(diskTight, target::sync) : () -> {};
            BackupFile.write(
                    target,
                    view.header(),
                    view.format(),
                    view.state(),
                    views::requireWanted,
                    syncs.and(() -> requireSpace(target)));
            target.publish();
            return view.header().zxid();
        }
    }

    private View takeView(BackupViews views) throws IOException, ExecutionException, InterruptedException {
        reading = true;
        View view = await(read.apply(views));
        while (view == null) {
            // The cluster is being bootstrapped, or this node is being repaired.
            Thread.sleep(POLL_MILLIS);
            requireWanted();
            view = await(read.apply(views));
        }
        reading = false;
        return view;
    }

    /** Polls, so that it notices when the backup is abandoned. */
    private @Nullable View await(CompletableFuture<@Nullable View> view)
            throws IOException, ExecutionException, InterruptedException {
        while (true) {
            try {
                return view.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException _) {
                requireWanted();
            } catch (ExecutionException e) {
                if (restarted && e.getCause() instanceof NotAppliedException) {
                    return null; // The repair that cancelled the view rejects reads until it ends.
                }
                throw e;
            }
        }
    }

    /** Keeps the reserve free, because the node's log may be on the same disk. */
    private void requireSpace(NewFile target) throws IOException {
        long usable = target.usableBytes();
        if (usable < reserveBytes) {
            throw new IOException(
                    "its disk has " + usable + " bytes free, less than the " + log.nameSettings("diskReserve") + " of "
                            + reserveBytes + ". Free some space or choose another disk");
        }
    }

    private boolean isWanted() {
        return !decided.get() && !future.isDone();
    }

    private void requireWanted() throws IOException {
        if (!isWanted()) {
            throw new IOException("the backup was abandoned");
        }
    }
}
