package io.zab.concurrent;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reports the stages with one input to this future's {@link Demand}, if it has one.
 *
 * @param <T> the result type
 */
abstract class CarryingFuture<T extends @Nullable Object> extends CompletableFuture<T> {
    /** Null unless the result may be a grant. It is set before the application gets the future. */
    @Nullable
    Demand demand;

    /** Set by {@code orTimeout} and {@code completeOnTimeout} if there is a demand. The JDK's timer may poll this future. */
    volatile boolean hasTimeout;

    /** Records that the latest stage belongs to zab or the JDK, and does not use the result. */
    abstract void countOwnStage();

    /** If this future's grant is held back, ends that, and returns the request whose completion must now run. */
    abstract Optional<Request> reclaimGrant();

    final @Nullable Grant grant() {
        return demand == null ? null : demand.grant;
    }

    final void addUnobservingStage(Runnable action) {
        var _ = super.handle((_, failure) -> {
            action.run();
            return failure == null;
        });
    }

    /** Registers a stage whose future has a result of its own. */
    final <U> CompletableFuture<U> consuming(CompletableFuture<U> derived) {
        if (demand != null && derived instanceof ZabFuture<U> own) {
            demand.add(new Demand.Stage(own, false, null, false));
        }
        return derived;
    }

    /** Registers a stage that passes this future's result on. */
    final CompletableFuture<T> relaying(CompletableFuture<T> derived) {
        if (demand != null && derived instanceof ZabFuture<T> own) {
            own.carry();
            demand.add(new Demand.Stage(own, true, null, false));
        }
        return derived;
    }

    @Override
    public final <U> CompletableFuture<U> thenApply(Function<? super T, ? extends U> function) {
        return consuming(super.thenApply(function));
    }

    @Override
    public final <U> CompletableFuture<U> thenApplyAsync(Function<? super T, ? extends U> function) {
        return consuming(super.thenApplyAsync(function));
    }

    @Override
    public final <U> CompletableFuture<U> thenApplyAsync(Function<? super T, ? extends U> function, Executor executor) {
        return consuming(super.thenApplyAsync(function, executor));
    }

    @Override
    public final CompletableFuture<Void> thenAccept(Consumer<? super T> action) {
        return consuming(super.thenAccept(action));
    }

    @Override
    public final CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> action) {
        return consuming(super.thenAcceptAsync(action));
    }

    @Override
    public final CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> action, Executor executor) {
        return consuming(super.thenAcceptAsync(action, executor));
    }

    @Override
    public final CompletableFuture<Void> thenRun(Runnable action) {
        return consuming(super.thenRun(action));
    }

    @Override
    public final CompletableFuture<Void> thenRunAsync(Runnable action) {
        return consuming(super.thenRunAsync(action));
    }

    @Override
    public final CompletableFuture<Void> thenRunAsync(Runnable action, Executor executor) {
        return consuming(super.thenRunAsync(action, executor));
    }

    @Override
    public final <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> function) {
        return consuming(super.handle(function));
    }

    @Override
    public final <U> CompletableFuture<U> handleAsync(BiFunction<? super T, Throwable, ? extends U> function) {
        return consuming(super.handleAsync(function));
    }

    @Override
    public final <U> CompletableFuture<U> handleAsync(
            BiFunction<? super T, Throwable, ? extends U> function, Executor executor) {
        return consuming(super.handleAsync(function, executor));
    }

    @Override
    public final CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
        if (demand != null && action.getClass().getNestHost() == CompletableFuture.class) {
            // With this stage, orTimeout and completeOnTimeout only cancel their timer.
            hasTimeout = true;
            CompletableFuture<T> derived = super.whenComplete(action);
            countOwnStage();
            reclaimGrant().ifPresent(Request::submitCompletion);
            return derived;
        }
        return consuming(super.whenComplete(action));
    }

    @Override
    public final CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> action) {
        return consuming(super.whenCompleteAsync(action));
    }

    @Override
    public final CompletableFuture<T> whenCompleteAsync(
            BiConsumer<? super T, ? super Throwable> action, Executor executor) {
        return consuming(super.whenCompleteAsync(action, executor));
    }

    @Override
    public final CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> function) {
        return relaying(super.exceptionally(function));
    }

    @Override
    public final CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> function) {
        return relaying(super.exceptionallyAsync(function));
    }

    @Override
    public final CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> function, Executor executor) {
        return relaying(super.exceptionallyAsync(function, executor));
    }

    @Override
    public final CompletableFuture<T> copy() {
        return relaying(super.copy());
    }
}
