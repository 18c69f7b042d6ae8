package io.zab.recipes.internal.process;

import io.zab.concurrent.ZabFuture;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A result that any number of callers may wait for. Each gets a future of its own, so one caller's {@code cancel} or
 * {@code orTimeout} does not affect the others. The monitor guards it.
 *
 * @param <T> the result type
 */
public final class SharedResult<T extends @Nullable Object> {
    /** With more subscribers than this, those that nothing waits for are left to the garbage collector. */
    private static final int STRONG_MAX = 1024;

    private final class Subscriber extends WeakReference<ZabFuture<T>> {
        /** Keeps the future alive for its stages, because its caller need not. */
        volatile @Nullable ZabFuture<T> retained;

        Subscriber(ZabFuture<T> future) {
            super(future);
            retained = future;
        }

        /** Returns whether the future needs no result any more. */
        boolean releaseIfUnused() {
            ZabFuture<T> future = get();
            if (future == null || future.isDone()) {
                return true;
            }
            if (retained != null) {
                retained = null;
                future.beforeNextStage(() -> retained = get());
            }
            if (future.hasApplicationStages()) {
                retained = future;
            }
            return false;
        }
    }

    private final RecipeProcess process;
    private final List<Subscriber> subscribers = new ArrayList<>(0);
    private int pruneAt = STRONG_MAX;
    private boolean decided;
    private @Nullable T value;
    private @Nullable Throwable failure;

    public SharedResult(RecipeProcess process) {
        this.process = process;
    }

    /** Returns a new future of the result. The caller need not hold the monitor. */
    public CompletableFuture<T> subscribe() {
        ZabFuture<T> future = new ZabFuture<>(process.host().stageExecutor());
        process.runLocked(() -> {
            if (decided) {
                deliverTo(future);
                return;
            }
            // A loop that polls lost().isDone() subscribes without end.
            if (subscribers.size() >= pruneAt) {
                subscribers.removeIf(Subscriber::releaseIfUnused);
                pruneAt = Math.max(STRONG_MAX, subscribers.size() + subscribers.size() / 2);
            }
            subscribers.add(new Subscriber(future));
        });
        return future;
    }

    /** Has no effect if the result is decided already. */
    public void complete(@Nullable T result) {
        decide(result, null);
    }

    /** Has no effect if the result is decided already. */
    public void fail(Throwable cause) {
        decide(null, cause);
    }

    /** Fails the futures that wait now, and leaves the result open for later ones. */
    public void failWaiting(Throwable cause) {
        endSubscriptions(future -> future.completeExceptionally(cause));
    }

    private void decide(@Nullable T result, @Nullable Throwable cause) {
        if (decided) {
            return;
        }
        decided = true;
        value = result;
        failure = cause;
        endSubscriptions(this::deliverTo);
    }

    private void endSubscriptions(Consumer<ZabFuture<T>> completion) {
        for (Subscriber subscriber : subscribers) {
            ZabFuture<T> future = subscriber.get();
            if (future != null && !future.isDone()) {
                future.decide(() -> completion.accept(future));
            }
        }
        subscribers.clear();
    }

    @SuppressWarnings("NullAway") // The value may be null if T says so.
    private void deliverTo(ZabFuture<T> future) {
        if (failure != null) {
            future.completeExceptionally(failure);
        } else {
            future.complete(value);
        }
    }
}
