package io.zab.recipes.internal.process;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Bounds the wait for work that nothing will interrupt. */
public final class Drains {
    private Drains() {}

    /** Returns a future that completes with the work or at the timeout, also if the node's scheduler has stopped. */
    public static CompletableFuture<Void> within(Duration timeout, CompletableFuture<Void> work) {
        return CompletableFuture.allOf(work).completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS);
    }
}
