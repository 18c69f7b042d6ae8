package io.zab.recipes.internal.client;

import io.zab.recipes.internal.state.ClaimId;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** An operation that needs a usable session but creates no claim. It waits for the session like a claim does. */
public final class SessionTask extends Claim {
    private final LongConsumer task;
    private final Consumer<Throwable> onFailure;

    private SessionTask(Client client, LongConsumer task, Consumer<Throwable> onFailure) {
        super(client);
        this.task = task;
        this.onFailure = onFailure;
    }

    /** Runs the task with the session's id, or reports why there is no session. The caller holds the monitor. */
    public static void run(Client client, LongConsumer task, Consumer<Throwable> onFailure) {
        client.claims().add(new SessionTask(client, task, onFailure));
    }

    void runIn(long session) {
        task.accept(session);
    }

    @Override
    protected byte[] command(ClaimId claim) {
        throw new IllegalStateException("A session task has no command");
    }

    @Override
    protected void refresh() {}

    @Override
    protected void fail(Throwable failure) {
        onFailure.accept(failure);
    }
}
