package io.zab.runtime.record;

import io.zab.runtime.request.PendingAnswer;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An update or a waiter, from its admission to the completion of its future. Any thread may end it. */
abstract class Call extends PendingAnswer<@Nullable Object> implements Comparable<Call> {
    final RecordHost host;
    private final OpenCalls open;
    private final long number;

    Call(RecordHost host, OpenCalls open, Duration deadline) {
        super(deadline, host.callbacks().stages());
        this.host = host;
        this.open = open;
        this.number = open.nextNumber();
    }

    /** Ends it because its deadline has passed. It may stay open for a short time if its outcome is about to arrive. */
    abstract void expire(long now);

    /** Ends it because the node has stopped. */
    abstract void abort();

    /** Sets its result without delivering it, and returns false if it had ended. */
    @SuppressWarnings("NullAway") // The result's type is nullable.
    final boolean succeed(@Nullable Object result) {
        return decide(result);
    }

    /** Fails it, unless it has ended. */
    final void end(Supplier<? extends Throwable> failure) {
        if (fail(failure)) {
            host.callbacks().deliver(List.of(this));
        }
    }

    @Override
    protected final void onDelivery() {
        open.release(this);
    }

    /** Orders by deadline. */
    @Override
    public final int compareTo(Call other) {
        int order = Long.signum(deadlineNanos() - other.deadlineNanos());
        return order != 0 ? order : Long.compare(number, other.number);
    }
}
