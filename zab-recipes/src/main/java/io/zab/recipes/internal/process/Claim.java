package io.zab.recipes.internal.process;

import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Refusal;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The process's side of a claim (see {@link ClaimId}). A claim learns its outcome from the replicated state, not from
 * its command's result, so snapshot catch-up cannot hide a grant. All methods run under the monitor.
 */
public abstract class Claim {
    protected final RecipeProcess process;

    // Maintained by Claims.
    ClaimId id = ClaimId.NONE;

    @Nullable
    Lease lease;
    /** Whether the command with the current id is known to have been applied. */
    boolean applied;

    long queuedAt;
    long sentAt;
    /** The number of the last release or other outbox command that this node issued before the claim. */
    long follows;

    protected Claim(RecipeProcess process) {
        this.process = process;
    }

    /** Returns {@link ClaimId#NONE} while the claim waits for a session, and after it has ended. */
    public final ClaimId claimId() {
        return id;
    }

    /** Returns a time at which no node had applied the record that granted this claim. */
    protected final long timeBefore(long grantZxid) {
        return Math.max(sentAt, process.session().ages.timeBefore(grantZxid));
    }

    protected final Lease lease() {
        return Objects.requireNonNull(lease, "the claim has not been sent");
    }

    /**
     * Returns the record that creates the claim. Called again, with a new id, if the claim must be resubmitted.
     */
    protected abstract byte[] command(ClaimId claim);

    /** The claim exists in the replicated state and may have changed. */
    protected abstract void refresh();

    /** Returns whether a request waits for its first answer, or its caller has yet to receive the outcome. */
    boolean isInFlight() {
        return !applied;
    }

    /** The command was applied and created no claim, because it asked not to wait. The claim has been removed. */
    protected void onUnavailable() {}

    /** The command was applied, but the state has no such claim now. By default it is submitted again. */
    protected void onMissing() {
        retry();
    }

    /** The command left no claim in the state. By default it is submitted again, behind the process's later claims. */
    protected void retry() {
        process.claims().resubmit(this);
    }

    /** The claim was rejected, the session was lost or the node has closed. The claim has been removed. */
    protected abstract void fail(Throwable failure);

    /** The replicated state has refused the claim, which has been removed. */
    protected void onRefused(Refusal refusal) {
        fail(refusal.toException());
    }
}
