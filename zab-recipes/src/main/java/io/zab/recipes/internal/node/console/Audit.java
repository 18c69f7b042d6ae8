package io.zab.recipes.internal.node.console;

import io.zab.NotAppliedException;
import io.zab.concurrent.RelayedLogger;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Checks;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Writes the audit records of one operator. The caller quotes any user's text in an action. */
public record Audit(String actor) {
    private static final Logger LOG = RelayedLogger.of("io.zab.audit");

    public void log(String action, String outcome) {
        LOG.info("{} by {}: {}", action, Checks.quote(actor, Limits.NAME_BYTES), outcome);
    }

    /** Returns a future that completes like {@code result}, once the outcome is logged. */
    public <T> CompletableFuture<T> logOutcome(String action, CompletableFuture<T> result) {
        return result.whenComplete((value, failure) -> log(action, outcome(value, failure)));
    }

    private static String outcome(@Nullable Object result, @Nullable Throwable failure) {
        if (failure == null) {
            return Boolean.FALSE.equals(result) ? "not applied" : "done";
        }
        Throwable cause = cause(failure);
        return cause instanceof RefusedException || cause instanceof NotAppliedException
                ? "not applied"
                : "outcome unknown";
    }

    public static Throwable cause(Throwable thrown) {
        return thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
    }
}
