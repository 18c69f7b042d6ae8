package io.zab.examples.tools.demo;

import io.zab.Zxid;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Waits for the first acknowledged write of an epoch after the killed leader's. A write of the old epoch does not end
 * the failover: it may have committed before the kill and been answered late.
 *
 * <p>All writer threads report to one instance.
 */
final class FailoverWatch {
    /**
     * The first write after a failover.
     *
     * @param node the node that acknowledged it
     * @param zxid its zxid
     * @param nanos when the response arrived, from {@link System#nanoTime()}
     */
    record FirstWrite(int node, Zxid zxid, long nanos) {}

    private record Wanted(long afterEpoch, CompletableFuture<FirstWrite> first) {}

    private volatile @Nullable Wanted wanted;

    /** Starts watching for a write of an epoch after the given one. */
    void expectAfter(long epoch) {
        wanted = new Wanted(epoch, new CompletableFuture<>());
    }

    /** Reports a write that was just acknowledged. */
    void acknowledged(int node, Zxid zxid) {
        Wanted now = wanted;
        if (now != null && zxid.epoch() > now.afterEpoch && !now.first.isDone()) {
            now.first.complete(new FirstWrite(node, zxid, System.nanoTime()));
        }
    }

    /** Returns the expected write, or null on timeout. */
    @Nullable
    FirstWrite await(long millis) throws InterruptedException {
        Wanted now = wanted;
        if (now == null) {
            throw new IllegalStateException("Call expectAfter before await");
        }
        try {
            return now.first.get(millis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            return null;
        } catch (ExecutionException e) {
            throw new AssertionError("The future never completes exceptionally", e);
        }
    }
}
