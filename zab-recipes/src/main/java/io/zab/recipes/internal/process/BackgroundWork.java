package io.zab.recipes.internal.process;

import io.zab.concurrent.Waiting;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A consumer, job runner or worker, as {@link Engine} stops it. The caller begins a stop or drain under the monitor, and
 * gets the wait for its end, which it runs without the monitor.
 */
public interface BackgroundWork {
    Scope scope();

    /** Returns whether the options set a stop timeout, which a default does not replace. */
    boolean hasOwnTimeout();

    /** Takes no further work, and ends the running work at the timeout, or at its own if that is null. */
    Runnable beginStop(@Nullable Duration timeout);

    /** Takes no further work, and interrupts nothing. The wait ends at its own timeout at the latest. */
    Runnable beginDrain();

    /** Returns why it was refused in a way that only another configuration fixes, or null. The caller has the monitor. */
    default @Nullable String refusal() {
        return null;
    }

    /** Returns a wait that ends with the work or at the timeout, also if the node's scheduler has stopped. */
    static Runnable waitFor(CompletableFuture<Void> work, Duration timeout) {
        // The JDK's completeOnTimeout may need a new thread.
        long until = System.nanoTime() + timeout.toNanos();
        return () -> Waiting.uninterruptibly(until, left -> {
            try {
                work.get(left, TimeUnit.NANOSECONDS);
                return true;
            } catch (TimeoutException _) {
                return false;
            } catch (ExecutionException e) {
                throw new CompletionException(e.getCause());
            }
        });
    }
}
