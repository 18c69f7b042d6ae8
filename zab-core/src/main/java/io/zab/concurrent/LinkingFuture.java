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
 * it. Like its superclass, it reports these stages to the {@link Demand} of each input.
 *
 * @param <T> the result type
 */
abstract class LinkingFuture<T extends @Nullable Object> extends CarryingFuture<T> {
    /** The second input of one stage. A composing stage learns it only when it runs. */
    static final class Input {
        volatile @Nullable ZabFuture<?> future;
        /** Set if a thread was interrupted while it waited for the stage. */
        volatile boolean withdrawn;

        /** The future of a composing stage, until it is registered with its input. Guarded by this. */
        private @Nullable ZabFuture<?> composed;

        <S extends CompletionStage<?>> S set(S stage) {
            if (stage instanceof ZabFuture<?> own) {
                future = own;
                connect(null);
                if (withdrawn) {
                    FutureWait.withdraw(own);
                }
            }
            return stage;
        }

        /** A composing function may run before or after its stage's future is known. */
        private void connect(@Nullable ZabFuture<?> derived) {
            ZabFuture<?> source;
            ZabFuture<?> target;
            synchronized (this) {
                source = future;
                target = derived == null ? composed : derived;
                composed = source == null ? target : null;
            }
            Demand carrier = source == null || source.grant() == null ? null : source.demand;
            if (carrier != null && target != null) {
                carrier.add(new Demand.Stage(target, true, null, false));
            }
        }
    }

    private volatile @Nullable Input input;

    final @Nullable Input input() {
        return input;
    }

    private static void link(CompletableFuture<?> derived, Input input) {
        // For an either-stage whose other input is complete, the JDK derives the result from that input.
        if (derived instanceof LinkingFuture<?> own) {
            own.input = input;
        }
    }

    private <U> CompletableFuture<U> link(CompletableFuture<U> derived, CompletionStage<?> other, boolean either) {
        Input second = new Input();
        second.set(other);
        link(derived, second);
        if (derived instanceof ZabFuture<U> own) {
            if (demand != null) {
                demand.add(new Demand.Stage(own, false, other, either));
            }
            if (other instanceof ZabFuture<?> source && source.demand != null && !equals(source)) {
                source.demand.add(new Demand.Stage(own, false, this, either));
            }
        } else if (demand != null && other.toCompletableFuture().isCompletedExceptionally()) {
            demand.giveUp(); // The other input of an either-stage had failed already.
        }
        return derived;
    }

    private <A, U> CompletableFuture<U> compose(
            Function<? super A, ? extends CompletionStage<U>> function,
            Function<Function<A, CompletionStage<U>>, CompletableFuture<U>> addStage) {
        Objects.requireNonNull(function, "function");
        Input second = new Input();
        CompletableFuture<U> derived = addStage.apply(value -> second.set(function.apply(value)));
        link(derived, second);
        if (derived instanceof ZabFuture<U> own) {
            own.carry();
            second.connect(own);
        }
        return derived;
    }

    @Override
    public final <U> CompletableFuture<U> thenCompose(Function<? super T, ? extends CompletionStage<U>> function) {
        return consuming(this.<T, U>compose(function, linked -> super.thenCompose(linked)));
    }

    @Override
    public final <U> CompletableFuture<U> thenComposeAsync(Function<? super T, ? extends CompletionStage<U>> function) {
        return consuming(this.<T, U>compose(function, linked -> super.thenComposeAsync(linked)));
    }

    @Override
    public final <U> CompletableFuture<U> thenComposeAsync(
            Function<? super T, ? extends CompletionStage<U>> function, Executor executor) {
        return consuming(this.<T, U>compose(function, linked -> super.thenComposeAsync(linked, executor)));
    }

    @Override
    public final CompletableFuture<T> exceptionallyCompose(Function<Throwable, ? extends CompletionStage<T>> function) {
        return relaying(this.<Throwable, T>compose(function, linked -> super.exceptionallyCompose(linked)));
    }

    @Override
    public final CompletableFuture<T> exceptionallyComposeAsync(
            Function<Throwable, ? extends CompletionStage<T>> function) {
        return relaying(this.<Throwable, T>compose(function, linked -> super.exceptionallyComposeAsync(linked)));
    }

    @Override
    public final CompletableFuture<T> exceptionallyComposeAsync(
            Function<Throwable, ? extends CompletionStage<T>> function, Executor executor) {
        return relaying(
                this.<Throwable, T>compose(function, linked -> super.exceptionallyComposeAsync(linked, executor)));
    }

    @Override
    public final <U, V> CompletableFuture<V> thenCombine(
            CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> action) {
        return link(super.thenCombine(other, action), other, false);
    }

    @Override
    public final <U, V> CompletableFuture<V> thenCombineAsync(
            CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> action) {
        return link(super.thenCombineAsync(other, action), other, false);
    }

    @Override
    public final <U, V> CompletableFuture<V> thenCombineAsync(
            CompletionStage<? extends U> other,
            BiFunction<? super T, ? super U, ? extends V> action,
            Executor executor) {
        return link(super.thenCombineAsync(other, action, executor), other, false);
    }

    @Override
    public final <U> CompletableFuture<Void> thenAcceptBoth(
            CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> action) {
        return link(super.thenAcceptBoth(other, action), other, false);
    }

    @Override
    public final <U> CompletableFuture<Void> thenAcceptBothAsync(
            CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> action) {
        return link(super.thenAcceptBothAsync(other, action), other, false);
    }

    @Override
    public final <U> CompletableFuture<Void> thenAcceptBothAsync(
            CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> action, Executor executor) {
        return link(super.thenAcceptBothAsync(other, action, executor), other, false);
    }

    @Override
    public final CompletableFuture<Void> runAfterBoth(CompletionStage<?> other, Runnable action) {
        return link(super.runAfterBoth(other, action), other, false);
    }

    @Override
    public final CompletableFuture<Void> runAfterBothAsync(CompletionStage<?> other, Runnable action) {
        return link(super.runAfterBothAsync(other, action), other, false);
    }

    @Override
    public final CompletableFuture<Void> runAfterBothAsync(
            CompletionStage<?> other, Runnable action, Executor executor) {
        return link(super.runAfterBothAsync(other, action, executor), other, false);
    }

    @Override
    public final <U> CompletableFuture<U> applyToEither(
            CompletionStage<? extends T> other, Function<? super T, U> action) {
        return link(super.applyToEither(other, action), other, true);
    }

    @Override
    public final <U> CompletableFuture<U> applyToEitherAsync(
            CompletionStage<? extends T> other, Function<? super T, U> action) {
        return link(super.applyToEitherAsync(other, action), other, true);
    }

    @Override
    public final <U> CompletableFuture<U> applyToEitherAsync(
            CompletionStage<? extends T> other, Function<? super T, U> action, Executor executor) {
        return link(super.applyToEitherAsync(other, action, executor), other, true);
    }

    @Override
    public final CompletableFuture<Void> acceptEither(CompletionStage<? extends T> other, Consumer<? super T> action) {
        return link(super.acceptEither(other, action), other, true);
    }

    @Override
    public final CompletableFuture<Void> acceptEitherAsync(
            CompletionStage<? extends T> other, Consumer<? super T> action) {
        return link(super.acceptEitherAsync(other, action), other, true);
    }

    @Override
    public final CompletableFuture<Void> acceptEitherAsync(
            CompletionStage<? extends T> other, Consumer<? super T> action, Executor executor) {
        return link(super.acceptEitherAsync(other, action, executor), other, true);
    }

    @Override
    public final CompletableFuture<Void> runAfterEither(CompletionStage<?> other, Runnable action) {
        return link(super.runAfterEither(other, action), other, true);
    }

    @Override
    public final CompletableFuture<Void> runAfterEitherAsync(CompletionStage<?> other, Runnable action) {
        return link(super.runAfterEitherAsync(other, action), other, true);
    }

    @Override
    public final CompletableFuture<Void> runAfterEitherAsync(
            CompletionStage<?> other, Runnable action, Executor executor) {
        return link(super.runAfterEitherAsync(other, action, executor), other, true);
    }
}
