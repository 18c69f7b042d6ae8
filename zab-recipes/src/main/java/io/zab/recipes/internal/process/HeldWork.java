package io.zab.recipes.internal.process;

import io.zab.recipes.Hold;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs asynchronous work under a hold.
 *
 * <p>Invariant: a granted hold is closed, and not while the work runs. The caller gets a copy of the future that closes
 * it, so no timeout or cancellation can make the JDK skip that stage.
 */
public final class HeldWork {
    private HeldWork() {}

    /** Makes the request, and runs the work on its grant unless the returned future is complete by then. */
    public static <T extends @Nullable Object> CompletableFuture<T> run(
            Supplier<CompletableFuture<Hold>> acquire, Function<? super Hold, ? extends CompletionStage<T>> work) {
        Objects.requireNonNull(work, "work");
        CompletableFuture<Hold> request = acquire.get();
        AtomicBoolean waiting = new AtomicBoolean(true);
        // The caller's own stages run before the one below, and may take long.
        AtomicReference<CompletableFuture<T>> returned = new AtomicReference<>(new CompletableFuture<>());
        BooleanSupplier wanted = () -> waiting.getAndSet(false)
                && !Objects.requireNonNull(returned.get()).isDone();
        CompletableFuture<T> result =
                request.thenCompose(hold -> start(hold, wanted, work)).copy();
        returned.set(result);
        var _ = result.whenComplete((_, _) -> {
            if (waiting.getAndSet(false)) {
                request.cancel(false);
            }
        });
        return result;
    }

    private static <T extends @Nullable Object> CompletionStage<T> start(
            Hold hold, BooleanSupplier wanted, Function<? super Hold, ? extends CompletionStage<T>> work) {
        try {
            if (!wanted.getAsBoolean()) {
                throw new CancellationException();
            }
            CompletionStage<T> stage = Objects.requireNonNull(
                    work.apply(hold), "The work of withHold returned null. Return the stage that ends with the work");
            return stage.whenComplete((_, _) -> hold.close());
        } catch (Throwable failure) { // Kotlin code also throws checked exceptions.
            hold.close();
            throw failure;
        }
    }
}
