package io.zab.recipes.internal.process;

import io.zab.NodeClosedException;
import io.zab.OutcomeUnknownException;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Query;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The committed forced releases whose callers wait for a hold or a run to end. */
public final class ReleaseWaits implements StateListener {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final RecipeProcess process;
    private final String released;
    private final Set<Pending> pending = new LinkedHashSet<>();

    /** @param released "hold" or "run" */
    public ReleaseWaits(RecipeProcess process, String released) {
        this.process = process;
        this.released = released;
        process.observe(this);
    }

    /** @param expiry gives the nanoseconds that the release can take, and 0 once it is over */
    public void await(String label, Query expiry, RecipeHost.Completion completion) {
        process.assertLocked();
        Pending wait = new Pending(label, expiry, completion);
        pending.add(wait);
        wait.poll();
    }

    @Override
    public void onClose(NodeClosedException closed) {
        List.copyOf(pending).forEach(Pending::poll);
    }

    private final class Pending {
        private final String label;
        private final Query expiry;
        private final RecipeHost.Completion completion;
        private final long timeoutAt =
                process.scheduler().now() + Checks.nanos(process.settings().proposeTimeout());
        private long expiryNanos;

        Pending(String label, Query expiry, RecipeHost.Completion completion) {
            this.label = label;
            this.expiry = expiry;
            this.completion = completion;
        }

        void poll() {
            process.views().fetch(expiry, (result, _) -> {
                long nanos = result instanceof Answer answer && answer.refusal() == null ? answer.amount() : -1;
                expiryNanos = Math.max(expiryNanos, nanos);
                boolean ended = nanos == 0;
                if (!ended && !process.isClosed() && process.scheduler().now() < timeoutAt + expiryNanos) {
                    process.scheduler().after(POLL_NANOS, this::poll);
                } else if (pending.remove(this)) {
                    completion.complete(ended ? true : null, ended ? null : notEnded());
                }
            });
        }

        private OutcomeUnknownException notEnded() {
            return new OutcomeUnknownException("The forced release of " + label + " is committed, but this node "
                    + (process.isClosed() ? "closed" : "timed out") + " before the " + released
                    + " had ended. It ends without another call");
        }
    }
}
