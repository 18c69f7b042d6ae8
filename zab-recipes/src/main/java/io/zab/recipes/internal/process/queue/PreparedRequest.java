package io.zab.recipes.internal.process.queue;

import io.zab.MountHost;
import io.zab.recipes.internal.process.RecipeProcess;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A sender's valid request that has not been submitted. One thread at a time, which does not hold the monitor. */
public abstract sealed class PreparedRequest permits PreparedOffer, PreparedChange {
    final QueueRequests requests;
    final RecipeProcess process;

    PreparedRequest(QueueRequests requests) {
        this.requests = requests;
        this.process = requests.process;
    }

    /** Returns the queue's name, including its namespace. */
    public final String queue() {
        return requests.name;
    }

    /** Returns the offer key; null for an offer without one. */
    public abstract @Nullable String key();

    /** Estimates the heap that the request takes, here or in its queue, without a trace context. */
    public abstract long heapBytes();

    /** Submits the request with the propose timeout. */
    public abstract CompletableFuture<?> submit();

    /**
     * Submits the request without a deadline, so that its outcome is not unknown while the node runs. The request must
     * be {@linkplain #isSupported supported}.
     *
     * @param unbounded whether an offer may exceed the queue's bounds
     * @return the result or a refusal. If the node rejects the request, the future has already failed
     */
    public abstract CompletableFuture<?> submitWithoutDeadline(MountHost.Lane lane, boolean unbounded);

    /** Returns why the request is not supported. */
    public final String describeUnsupported() {
        return process.gate().describeClosed();
    }

    /** Returns whether the mount version that the request needs is active, and otherwise asks for it. */
    public final boolean isSupported() {
        if (process.gate().isOpen()) {
            return true;
        }
        process.host().requestVersion();
        return false;
    }

    /** Returns whether the request stays unsupported until an operator acts. */
    public final boolean isHeld() {
        return process.gate().isHeld();
    }
}
