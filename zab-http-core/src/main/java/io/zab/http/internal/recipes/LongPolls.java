package io.zab.http.internal.recipes;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Bounds the requests that wait for an event. Each keeps a connection open, but no thread. Thread-safe. */
final class LongPolls {
    static final int MAX = 512;
    static final long WAIT_MAX_MILLIS = 60_000;

    private final Semaphore permits = new Semaphore(MAX);

    /** Starts a poll, or rejects the request if too many are waiting. */
    <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> poll) {
        if (!permits.tryAcquire()) {
            throw new Rejection(503, MAX + " requests are already waiting at this node. Use another node");
        }
        try {
            return poll.get().whenComplete((_, _) -> permits.release());
        } catch (RuntimeException e) {
            permits.release();
            throw e;
        }
    }
}
