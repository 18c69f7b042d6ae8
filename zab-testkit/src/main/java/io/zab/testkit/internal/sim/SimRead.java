package io.zab.testkit.internal.sim;

import io.zab.Zxid;
import io.zab.protocol.Outcome;
import io.zab.protocol.ReadRequest;
import io.zab.testkit.internal.model.ModelRead;
import java.util.function.Consumer;

/** A simulated client read. */
public final class SimRead implements ReadRequest {
    private final ModelRead read;
    private final long deadlineNanos;
    private final Consumer<Zxid> client;
    private Consumer<Outcome.Cause> onFailure = _ -> {};
    private boolean done;
    private boolean ran;
    /** Whether it renews a lease. Only its read index is then linearizable, and not the state that it sees. */
    boolean renewal;

    /** The position that a renewal waits for. */
    Zxid awaited = Zxid.NONE;

    /** @param client receives the zxid that the read saw */
    SimRead(ModelRead read, long deadlineNanos, Consumer<Zxid> client) {
        this.read = read;
        this.deadlineNanos = deadlineNanos;
        this.client = client;
    }

    /** Returns the model's view of the read. */
    public ModelRead read() {
        return read;
    }

    /** Marks the read as complete and returns whether this is its first outcome. */
    boolean complete() {
        boolean first = !done;
        done = true;
        return first;
    }

    void saw(Zxid seen) {
        ran = true;
        client.accept(renewal ? awaited : seen);
    }

    void onFailure(Consumer<Outcome.Cause> action) {
        onFailure = action;
    }

    void failed(Outcome.Cause cause) {
        onFailure.accept(cause);
    }

    boolean hasRun() {
        return ran;
    }

    @Override
    public long deadlineNanos() {
        return deadlineNanos;
    }

    @Override
    public String toString() {
        return read.toString();
    }
}
