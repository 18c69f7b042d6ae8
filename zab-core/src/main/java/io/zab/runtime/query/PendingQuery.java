package io.zab.runtime.query;

import io.zab.DeadlinePassedException;
import io.zab.MountHost;
import io.zab.NotAppliedException;
import io.zab.OverloadedException;
import io.zab.QueryView;
import io.zab.Zxid;
import io.zab.concurrent.BlockedCalls;
import io.zab.concurrent.Pinned;
import io.zab.concurrent.ThreadLimit;
import io.zab.concurrent.ZabFuture;
import io.zab.runtime.admission.RequestAdmission;
import io.zab.runtime.mount.OpenViews;
import io.zab.runtime.request.PendingRead;
import io.zab.runtime.request.RequestExceptions;
import io.zab.runtime.support.Nanos;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One query. It passes a read barrier, waits for a worker, opens its view in a local read, and runs it. The view is thus at least as
 * new as the barrier, and no query holds a worker while it waits for a quorum.
 *
 * <p>The outcome is decided once, and the view sees a cancellation only afterwards. So a partial result is never delivered.
 */
final class PendingQuery<T extends @Nullable Object> implements Runnable {
    private static final long STUCK_SECONDS = 5;

    private final Queries queries;
    private final RequestAdmission admission;
    private final Callable<QueryView<T>> opener;
    private final Duration deadline;
    private final long deadlineNanos;
    private final Executor executor;
    private final ZabFuture<T> future;
    private final OpenViews.Group group;
    private final ZabFuture<Boolean> decided = new ZabFuture<>(null);
    private final ZabFuture<Boolean> released = new ZabFuture<>(null);

    /** The thread that runs and releases the view. */
    private final AtomicReference<@Nullable Thread> runner = new AtomicReference<>();

    private volatile boolean hasWorker;

    PendingQuery(
            Queries queries,
            RequestAdmission admission,
            Callable<QueryView<T>> opener,
            Duration deadline,
            Executor executor) {
        this.queries = queries;
        this.admission = admission;
        this.opener = opener;
        this.deadline = deadline;
        this.deadlineNanos = Nanos.until(deadline);
        this.executor = executor;
        this.future = new ZabFuture<>(queries.callbacks.stages());
        this.group = queries.views.newGroup(this::onStateReplaced);
    }

    CompletableFuture<T> start(Runnable onCompletion) {
        future.onCompletion(() -> {
            onCompletion.run();
            abandon();
        });
        var _ = read(null, () -> {}).whenComplete((_, failure) -> {
            if (failure == null) {
                Pinned.run(this::enqueue);
            } else {
                fail(failure);
            }
        });
        return future;
    }

    private CompletableFuture<Zxid> read(@Nullable Zxid point, Runnable action) {
        return admission.admit(newRead(point, action), RequestExceptions.NOT_READ);
    }

    private PendingRead<Zxid> newRead(@Nullable Zxid point, Runnable action) {
        Function<Zxid, Zxid> function = reached -> {
            action.run();
            return reached;
        };
        PendingRead<Zxid> read = new PendingRead<>(point, function, deadline, deadlineNanos, null);
        read.useLane(MountHost.Lane.DIRECT_WAITING);
        return read;
    }

    private void enqueue() {
        try {
            if (!ThreadLimit.tryStart(() -> schedule(this::expire, deadlineNanos - System.nanoTime(), decided))
                    || !ThreadLimit.tryExecute(queries.workers, this)) {
                throw new OverloadedException(
                        RequestExceptions.NOT_READ + ThreadLimit.REACHED + " for the query. Retry later");
            }
            decided.onCompletion(() -> {
                if (!hasWorker) {
                    Pinned.run(() -> queries.workers.remove(this));
                }
            });
        } catch (Throwable t) {
            fail(t);
        }
    }

    private void schedule(Runnable task, long nanos, ZabFuture<?> unless) {
        queries.timer.prestartCoreThread(); // Otherwise a failed start would leave the task queued.
        Future<?> scheduled = queries.timer.schedule(task, nanos, TimeUnit.NANOSECONDS);
        unless.onCompletion(() -> Pinned.run(() -> scheduled.cancel(false)));
    }

    /** Occupies a worker until the view is released. */
    @Override
    public void run() {
        hasWorker = true;
        try {
            Throwable failure =
                    read(Zxid.NONE, this::open).handle((_, thrown) -> thrown).join();
            if (failure != null) {
                fail(failure);
            } else if (!isCancelled()) {
                executor.execute(this::runOnce);
            }
        } catch (Throwable t) {
            fail(t);
        }

        // The executor may have dropped the task, or may reach it long after the deadline.
        decided.join();
        runOnce();
        released.join();
    }

    private synchronized void open() {
        try {
            if (!isCancelled()) {
                QueryView<T> view = Objects.requireNonNull(opener.call(), "the query's opener returned null");
                group.add(_ -> runAndRelease(view));
            }
        } catch (Throwable t) {
            fail(t);
        }
    }

    private void runOnce() {
        // The read may have expired while the opener is still running.
        synchronized (this) {
            if (!runner.compareAndSet(null, Thread.currentThread())) {
                return;
            }
        }
        try {
            group.close();
        } finally {
            released.complete(true);
        }
    }

    private void runAndRelease(QueryView<T> view) {
        try {
            AutoCloseable release = view::release;
            T result;
            try (release) {
                if (isCancelled()) {
                    return;
                }
                result = view.run(this::isCancelled);
            }
            onceConfirmed(() -> complete(result));
        } catch (Throwable t) {
            onceConfirmed(() -> fail(t)); // An exception can report a missing row.
        }
    }

    /** The view may show a later state than the barrier did, and a failure that the voters have not confirmed (rule C15). */
    private void onceConfirmed(Runnable answer) {
        if (isCancelled()
                || (!queries.answers.isInDoubt()
                        && !queries.scope.board().standing().isOutOfService())) {
            answer.run();
            return;
        }
        PendingRead<Zxid> barrier = newRead(null, () -> {});
        barrier.markShowsState();
        var _ = admission.admit(barrier, RequestExceptions.NOT_READ).whenComplete((_, failure) -> {
            if (failure == null) {
                answer.run();
            } else {
                fail(failure);
            }
        });
    }

    private void complete(T result) {
        if (decided.complete(true)) {
            queries.callbacks.complete(future, result);
        }
    }

    private boolean isCancelled() {
        return decided.isDone();
    }

    private void expire() {
        fail(new DeadlinePassedException(
                RequestExceptions.NOT_READ + "the query did not end within its deadline of " + Nanos.millis(deadline)
                        + " ms" + (hasWorker ? "" : ", because " + QueryView.OPEN_MAX + " others were running")
                        + ". Pass a longer deadline, or read less"));
    }

    private void onStateReplaced() {
        fail(
                queries.scope.stop().get() != null
                        ? queries.closed()
                        : new NotAppliedException(RequestExceptions.NOT_READ
                                + queries.scope.board().nodeLabel() + " replaces its state with a full copy. Retry"));
    }

    void fail(Throwable failure) {
        if (decided.complete(true)) {
            queries.callbacks.fail(future, failure);
            watchRelease();
        }
    }

    /** Cancels the view if the caller has completed the future. */
    private void abandon() {
        if (decided.complete(true)) {
            watchRelease();
        }
    }

    private void watchRelease() {
        if (hasWorker) {
            Pinned.run(() -> schedule(this::reportStuck, TimeUnit.SECONDS.toNanos(STUCK_SECONDS), released));
        }
    }

    private void reportStuck() {
        Thread thread = runner.get();
        queries.scope
                .log()
                .warnRateLimited(
                        "query stall",
                        "query stuck: its view is still open " + STUCK_SECONDS
                                + " s after it was cancelled, and would delay a restore or close. Make run poll its argument. "
                                + (thread == null
                                        ? "The opener or the executor has not returned"
                                        : BlockedCalls.describe(thread)));
    }
}
