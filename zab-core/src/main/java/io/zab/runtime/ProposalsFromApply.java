package io.zab.runtime;

import io.zab.NotAppliedException;
import io.zab.runtime.record.Worker;
import io.zab.runtime.request.RequestExceptions;
import io.zab.runtime.support.NodeLog;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Refuses the proposals that an application's {@code apply} makes to its own node, and those of a record's update. Any thread. */
final class ProposalsFromApply {
    private static final String REASON = "a state machine proposed from apply, which runs on every node and again in"
            + " each replay. Make the change in apply itself, or record it in the state and propose it from a task"
            + " on the leader";
    private static final String UPDATE_REASON = "the function of a record's update made another write, but it can run"
            + " several times. Make the change in that function, or make the write after its future has completed";
    private static final Set<String> COMPLETIONS = Set.of("complete", "completeExceptionally", "cancel");

    private final BooleanSupplier inApply;
    private final NodeLog log;

    private volatile boolean logged;

    ProposalsFromApply(BooleanSupplier inApply, NodeLog log) {
        this.inApply = inApply;
        this.log = log;
    }

    /** Returns the failure for the calling thread's proposal, or null if it may propose. */
    @Nullable
    NotAppliedException refusal() {
        boolean inUpdate = Worker.isInUpdate();
        if (!inUpdate && (!inApply.getAsBoolean() || runsStageOfCompletedFuture())) {
            return null;
        }
        String reason = inUpdate ? UPDATE_REASON : REASON;
        NotAppliedException refusal = new NotAppliedException(RequestExceptions.NOT_APPLIED + reason);
        if (!logged) {
            logged = true;
            log.error(reason + ". This node refuses all such proposals, and logs only the first", refusal);
        }
        return refusal;
    }

    /** If {@code apply} completes a caller's future, the stages run within it, but only on the caller's node and only once. */
    private static boolean runsStageOfCompletedFuture() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(CompletableFuture.class.getName())
                        && COMPLETIONS.contains(frame.getMethodName())));
    }
}
