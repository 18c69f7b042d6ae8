package io.zab.concurrent;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Records the second future that a derived future depends on, so that a waiting thread can find every request behind
 * it.
 *
 * @param <T> the result type
 */
abstract class LinkingFuture<T extends @Nullable Object> extends CompletableFuture<T> {
    /** The second input of one stage. A composing stage learns it only when it runs. */
    static final class Input {
        volatile @Nullable ZabFuture<?> future;
        /** Set if a thread was interrupted while it waited for the stage. */
        volatile boolean withdrawn;

        <S extends CompletionStage<?>> S set(S stage) {
            if (stage instanceof ZabFuture<?> own) {
                future = own;
                if (withdrawn) {
                    FutureWait.withdraw(own);
                }
            }
            return stage;
        }
    }

    private volatile @Nullable Input input;

    final @Nullable Input input() {
        return input;
    }

    private static <U> CompletableFuture<U> link(CompletableFuture<U> derived, Input input) {
        // For an either-stage whose other input is complete, the JDK derives the result from that input.
        if (derived instanceof LinkingFuture<U> own) {
            own.input = input;
        }
        return derived;
    }

    private static <U> CompletableFuture<U> link(CompletableFuture<U> derived, CompletionStage<?> other) {
        Input input = new Input();
        input.set(other);
        return link(derived, input);
    }

    private static <A, U> CompletableFuture<U> compose(
            Function<? super A, ? extends CompletionStage<U>> function,
            Function<Function<A, CompletionStage<U>>, CompletableFuture<U>> addStage) {
        Objects.requireNonNull(function, "function");
        Input input = new Input();
        return link(addStage.apply(value -> input.set(function.apply(value))), input);
    }

    @Override
    public final <U> CompletableFuture<U> thenCompose(Function<? super T, ? extends CompletionStage<U>> function) {
        return LinkingFuture.<T, U>compose(function, linked -> super.thenCompose(linked));
    }

    @Override
    public final <U> CompletableFuture<U> thenComposeAsync(Function<? super T, ? extends CompletionStage<U>> function) {
        return LinkingFuture.<T, U>compose(function, linked -> super.thenComposeAsync(linked));
    }

    @Override
    public final <U> CompletableFuture<U> thenComposeAsync(
            Function<? super T, ? extends CompletionStage<U>> function, Executor executor) {
        return LinkingFuture.<T, U>compose(function, linked -> super.thenComposeAsync(linked, executor));
    }

    @Override
    public final CompletableFuture<T> exceptionallyCompose(Function<Throwable, ? extends CompletionStage<T>> function) {
        return LinkingFuture.<Throwable, T>compose(function, linked -> super.exceptionallyCompose(linked));
    }

    @Override
    public final CompletableFuture<T> exceptionallyComposeAsync(
            Function<Throwable, ? extends CompletionStage<T>> function) {
        return LinkingFuture.<Throwable, T>compose(function, linked -> super.exceptionallyComposeAsync(linked));
    }

    @Override
    public final CompletableFuture<T> exceptionallyComposeAsync(
            Function<Throwable, ? extends CompletionStage<T>> function, Executor executor) {
        return LinkingFuture.<Throwable, T>compose(
                function, linked -> super.exceptionallyComposeAsync(linked, executor));
    }

    @Override
    public final <U, V> CompletableFuture<V> thenCombine(
            CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> action) {
        return link(super.thenCombine(other, action), other);
    }

    @Override
    public final <U, V> CompletableFuture<V> thenCombineAsync(
            CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> action) {
        return link(super.thenCombineAsync(other, action), other);
    }

    @Override
    public final <U, V> CompletableFuture<V> thenCombineAsync(
            CompletionStage<? extends U> other,
            BiFunction<? super T, ? super U, ? extends V> action,
            Executor executor) {
        return link(super.thenCombineAsync(other, action, executor), other);
    }

    @Override
    public final <U> CompletableFuture<Void> thenAcceptBoth(
            CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> action) {
        return link(super.thenAcceptBoth(other, action), other);
    }

    @Override
    public final <U> CompletableFuture<Void> thenAcceptBothAsync(
            CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> action) {
        return link(super.thenAcceptBothAsync(other, action), other);
    }

    @Override
    public final <U> CompletableFuture<Void> thenAcceptBothAsync(
            CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> action, Executor executor) {
        return link(super.thenAcceptBothAsync(other, action, executor), other);
    }

    @Override
    public final CompletableFuture<Void> runAfterBoth(CompletionStage<?> other, Runnable action) {
        return link(super.runAfterBoth(other, action), other);
    }

    @Override
    public final CompletableFuture<Void> runAfterBothAsync(CompletionStage<?> other, Runnable action) {
        return link(super.runAfterBothAsync(other, action), other);
    }

    @Override
    public final CompletableFuture<Void> runAfterBothAsync(
            CompletionStage<?> other, Runnable action, Executor executor) {
        return link(super.runAfterBothAsync(other, action, executor), other);
    }

    @Override
    public final <U> CompletableFuture<U> applyToEither(
            CompletionStage<? extends T> other, Function<? super T, U> action) {
        return link(super.applyToEither(other, action), other);
    }

    @Override
    public final <U> CompletableFuture<U> applyToEitherAsync(
            CompletionStage<? extends T> other, Function<? super T, U> action) {
        return link(super.applyToEitherAsync(other, action), other);
    }

    @Override
    public final <U> CompletableFuture<U> applyToEitherAsync(
            CompletionStage<? extends T> other, Function<? super T, U> action, Executor executor) {
        return link(super.applyToEitherAsync(other, action, executor), other);
    }

    @Override
    public final CompletableFuture<Void> acceptEither(CompletionStage<? extends T> other, Consumer<? super T> action) {
        return link(super.acceptEither(other, action), other);
    }

    @Override
    public final CompletableFuture<Void> acceptEitherAsync(
            CompletionStage<? extends T> other, Consumer<? super T> action) {
        return link(super.acceptEitherAsync(other, action), other);
    }

    @Override
    public final CompletableFuture<Void> acceptEitherAsync(
            CompletionStage<? extends T> other, Consumer<? super T> action, Executor executor) {
        return link(super.acceptEitherAsync(other, action, executor), other);
    }

    @Override
    public final CompletableFuture<Void> runAfterEither(CompletionStage<?> other, Runnable action) {
        return link(super.runAfterEither(other, action), other);
    }

    @Override
    public final CompletableFuture<Void> runAfterEitherAsync(CompletionStage<?> other, Runnable action) {
        return link(super.runAfterEitherAsync(other, action), other);
    }

    @Override
    public final CompletableFuture<Void> runAfterEitherAsync(
            CompletionStage<?> other, Runnable action, Executor executor) {
        return link(super.runAfterEitherAsync(other, action, executor), other);
    }
}
