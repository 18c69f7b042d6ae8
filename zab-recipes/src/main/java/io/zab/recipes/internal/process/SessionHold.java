package io.zab.recipes.internal.process;

import io.zab.recipes.Hold;
import io.zab.recipes.internal.format.ClaimId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A {@link Hold} that is valid as long as its session's lease, unless it ends earlier. */
public final class SessionHold implements Hold {
    private final RecipeProcess process;
    private final Lease lease;
    private final ClaimId claim;
    private final long item;
    private final long token;
    private final Consumer<Outbox.Waiter> releaser;
    private final SharedResult<Void> lost;
    private volatile boolean used;
    private volatile boolean ended;
    private volatile long validUntil = Long.MAX_VALUE;

    // Guarded by the monitor.
    private @Nullable SharedResult<Void> released;
    private @Nullable Runnable onLoss;

    /**
     * @param item the id of the work item; 0 for any other hold
     * @param releaser frees the resource; called once, under the monitor
     */
    public SessionHold(
            RecipeProcess process,
            Lease lease,
            ClaimId claim,
            long item,
            long token,
            Consumer<Outbox.Waiter> releaser) {
        this.process = process;
        this.lease = lease;
        this.claim = claim;
        this.item = item;
        this.token = token;
        this.releaser = releaser;
        this.lost = new SharedResult<>(process);
    }

    @Override
    public long token() {
        used = true;
        return token;
    }

    @Override
    public boolean isValid() {
        used = true;
        return isLive();
    }

    /** Like {@link #isValid}, for zab's own code. */
    public boolean isLive() {
        return !ended && lease.isValidBefore(validUntil);
    }

    @Override
    public CompletableFuture<Void> lost() {
        used = true;
        return lost.subscribe();
    }

    @Override
    public CompletableFuture<Void> release() {
        return process.callLocked(() -> releaseOnce().subscribe());
    }

    @Override
    public void close() {
        process.runLocked(this::releaseOnce);
    }

    private SharedResult<Void> releaseOnce() {
        if (released != null) {
            return released;
        }
        SharedResult<Void> done = new SharedResult<>(process);
        released = done;
        if (isValid()) {
            ended = true;
            releaser.accept(failure -> {
                if (failure == null) {
                    done.complete(null);
                } else {
                    done.fail(failure);
                }
            });
        } else {
            lose();
            // Release it anyway, so that the next holder need not wait for the old session to expire.
            releaser.accept(Outbox.Waiter.NONE);
            done.complete(null);
        }
        return done;
    }

    /** Invalidates the hold and reports its loss, unless it has ended already. */
    public void lose() {
        process.assertLocked();
        if (!ended) {
            ended = true;
            if (onLoss != null) {
                onLoss.run();
            }
            lost.complete(null);
        }
    }

    /** Makes the hold invalid after this time, even if no alarm has run by then. */
    public void expireAfter(Duration limit) {
        validUntil = process.scheduler().leaseTime() + limit.toNanos();
    }

    /** Invalidates the hold without reporting a loss. */
    public void invalidate() {
        ended = true;
    }

    /** Sets an action that runs at the loss, under the monitor, so it does not depend on the callback executor. */
    public void onLoss(Runnable action) {
        onLoss = action;
    }

    // ---- Any thread

    /** Returns whether the application has called a method of this hold, or passed it to a transaction. */
    public boolean isUsed() {
        return used;
    }

    public boolean belongsTo(RecipeProcess other) {
        used = true;
        return process.equals(other);
    }

    public ClaimId claim() {
        return claim;
    }

    public long item() {
        return item;
    }

    @Override
    public String toString() {
        return "Hold[token=" + token + ", valid=" + isLive() + "]";
    }
}
