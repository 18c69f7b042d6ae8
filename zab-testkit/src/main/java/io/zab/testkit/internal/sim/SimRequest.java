package io.zab.testkit.internal.sim;

import io.zab.Zxid;
import io.zab.protocol.Outcome;
import io.zab.protocol.WriteRequest;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** A simulated client request. */
public final class SimRequest implements WriteRequest {
    private final long number;
    private final ByteBuffer payload;
    private final long deadlineNanos;
    private final long timeoutNanos;
    private final Consumer<Zxid> client;
    private Consumer<Outcome> onFailure = _ -> {};
    private boolean done;
    private boolean applied;

    /** @param client receives the zxid at which the request is applied */
    SimRequest(long number, ByteBuffer payload, long deadlineNanos, long timeoutNanos, Consumer<Zxid> client) {
        this.number = number;
        this.payload = payload;
        this.deadlineNanos = deadlineNanos;
        this.timeoutNanos = timeoutNanos;
        this.client = client;
    }

    /** Returns the request number, which is also the start of the payload. */
    public long number() {
        return number;
    }

    /** Marks the request as complete and returns whether this is its first outcome. */
    boolean complete() {
        boolean first = !done;
        done = true;
        return first;
    }

    void applied(Zxid zxid) {
        applied = true;
        client.accept(zxid);
    }

    /** Called if the request was applied as part of a snapshot, so that its result is unavailable. */
    void resultLost() {
        applied = true;
    }

    void onFailure(Consumer<Outcome> action) {
        onFailure = action;
    }

    void failed(Outcome outcome) {
        onFailure.accept(outcome);
    }

    boolean isApplied() {
        return applied;
    }

    @Override
    public ByteBuffer payload() {
        return payload.duplicate();
    }

    @Override
    public long deadlineNanos() {
        return deadlineNanos;
    }

    @Override
    public long timeoutNanos() {
        return timeoutNanos;
    }

    /** Simulated clients do not wait for a permit. */
    @Override
    public boolean failsWhenFull() {
        return true;
    }

    /** Some requests stand for the renewals of leases. */
    @Override
    public boolean mayBeLost() {
        return number % 5 == 0;
    }

    @Override
    public String toString() {
        return "request " + (int) number + " of peer " + (number >>> 56);
    }
}
