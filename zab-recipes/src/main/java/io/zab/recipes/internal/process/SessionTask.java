package io.zab.recipes.internal.process;

import io.zab.recipes.internal.format.ClaimId;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** An operation that needs a usable session but creates no claim. It waits for the session like a claim does. */
public final class SessionTask extends Claim {
    private final LongPredicate task;
    private final Consumer<Throwable> onFailure;

    private SessionTask(RecipeProcess process, LongPredicate task, Consumer<Throwable> onFailure) {
        super(process);
        this.task = task;
        this.onFailure = onFailure;
    }

    /**
     * Runs the task with the session's id, or reports why there is no session.
     *
     * @param task returns false if the node has no room, and is then called again later
     */
    public static void run(RecipeProcess process, LongPredicate task, Consumer<Throwable> onFailure) {
        process.assertLocked();
        process.claims().add(new SessionTask(process, task, onFailure));
    }

    boolean runIn(long session) {
        return task.test(session);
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
