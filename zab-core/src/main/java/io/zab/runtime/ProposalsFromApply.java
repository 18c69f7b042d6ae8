package io.zab.runtime;

import io.zab.NotAppliedException;
import io.zab.runtime.request.RequestExceptions;
import io.zab.runtime.support.NodeLog;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Refuses the proposals that an application's {@code apply} makes to its own node. Any thread. */
final class ProposalsFromApply {
    private static final String REASON = "a state machine proposed from apply, which runs on every node and again in"
            + " each replay. Make the change in apply itself, or record it in the state and propose it from a task"
            + " on the leader";
    private static final Set<String> COMPLETIONS = Set.of("complete", "completeExceptionally", "cancel");

    private final BooleanSupplier inApply;
    private final NodeLog log;

    /** Confined to the apply thread. */
    private boolean logged;

    ProposalsFromApply(BooleanSupplier inApply, NodeLog log) {
        this.inApply = inApply;
        this.log = log;
    }

    /** Returns the failure for the calling thread's proposal, or null if it may propose. */
    @Nullable
    NotAppliedException refusal() {
        if (!inApply.getAsBoolean() || runsStageOfCompletedFuture()) {
            return null;
        }
        NotAppliedException refusal = new NotAppliedException(RequestExceptions.NOT_APPLIED + REASON);
        if (!logged) {
            logged = true;
            log.error(REASON + ". This node refuses all such proposals, and logs only the first", refusal);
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
