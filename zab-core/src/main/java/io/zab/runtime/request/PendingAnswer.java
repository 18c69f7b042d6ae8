package io.zab.runtime.request;

import io.zab.runtime.support.Nanos;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** An operation that a mount decides by itself, and whose future completes like the node's own. It has none of the node's permits. */
public abstract class PendingAnswer<T extends @Nullable Object> extends PendingOperation<T> {
    protected PendingAnswer(Duration deadline, CallbackStages stages) {
        super(0, deadline, Nanos.until(deadline), stages);
    }

    @Override
    final void beforeDelivery(@Nullable Throwable cause) {
        if (markReported()) {
            onDelivery();
        }
    }

    /** Called once, just before the future completes. */
    protected abstract void onDelivery();
}
