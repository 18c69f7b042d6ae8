package io.zab.runtime.request;

import io.zab.runtime.support.Nanos;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An operation that a mount decides by itself, on any thread. The node admits it, keeps its deadline and completes its future
 * like those of its own requests. Like a local read, it has a limit of its own, because the mount needs the node's permits to decide it.
 */
public abstract class PendingAnswer extends PendingOperation<@Nullable Object> {
    private final Callbacks callbacks;

    /** Orders equal deadlines. */
    final long number;

    protected PendingAnswer(Duration deadline, Callbacks callbacks) {
        super(0, deadline, Nanos.until(deadline), callbacks.stages());
        this.callbacks = callbacks;
        this.number = callbacks.deadlines().nextNumber();
    }

    /** Ends it because its deadline has passed. It may stay open for a short time if its outcome is about to arrive. Protocol thread. */
    protected abstract void expire(long now);

    /** Ends it because the node has stopped. */
    protected abstract void abort();

    /** Called once, just before the future completes. */
    protected abstract void onDelivery(@Nullable Throwable failure);

    /** Fails it, unless it has ended. */
    public final void end(Supplier<? extends Throwable> failure) {
        if (fail(failure)) {
            callbacks.deliver(List.of(this));
        }
    }

    @Override
    public final boolean isLocal() {
        return true;
    }

    @Override
    final void beforeDelivery(@Nullable Throwable cause) {
        if (markReported()) {
            callbacks.deadlines().remove(this);
            onDelivery(cause);
        }
    }
}
