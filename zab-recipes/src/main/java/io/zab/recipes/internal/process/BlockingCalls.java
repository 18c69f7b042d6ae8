package io.zab.recipes.internal.process;

import io.zab.ZabException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/** Turns a request with a future into a blocking call that throws the request's failure directly. */
public final class BlockingCalls {
    private BlockingCalls() {}

    /** Makes the request, unless the thread is interrupted, and waits for it. An interrupt withdraws the request. */
    public static <T> T call(Supplier<CompletableFuture<T>> request) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        CompletableFuture<T> future = request.get();
        try {
            return future.get();
        } catch (InterruptedException e) {
            // zab's own futures are cancelled by now, but an application may implement a recipe's interface too.
            future.cancel(false);
            throw e;
        } catch (ExecutionException e) {
            throw unwrap(e);
        }
    }

    /** Waits for a request, and keeps the thread's interrupt status. */
    public static <T> T join(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            throw unwrap(e);
        }
    }

    private static RuntimeException unwrap(Exception wrapper) {
        return wrapper.getCause() instanceof RuntimeException cause
                ? cause
                : new ZabException("The request failed", wrapper.getCause());
    }
}
