package io.zab.recipes.internal.client;

import io.zab.DeadlinePassedException;
import io.zab.MountHost;
import io.zab.NodeClosedException;
import io.zab.OutcomeUnknownException;
import io.zab.ResultLostException;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.state.Checks;
import io.zab.recipes.internal.state.ClaimId;
import io.zab.recipes.internal.state.Refusal;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Sessions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * This process's claims. A claim waits here until the session is usable, and is then proposed without a deadline, so
 * its outcome is never unknown. To cancel a claim, the client proposes a withdrawal after it.
 */
public final class Claims {
    private final Client client;
    private final Set<Claim> unsent = new LinkedHashSet<>();
    private final Map<ClaimId, Claim> sent = new LinkedHashMap<>();
    private long requests;
    private int withdrawing;
    private boolean sweepScheduled;

    Claims(Client client) {
        this.client = client;
    }

    public void add(Claim claim) {
        if (client.isClosed()) {
            claim.fail(client.closedException());
        } else if (unsent.size() + sent.size() + withdrawing >= Limits.CLAIMS_PER_SESSION) {
            claim.fail(ReplicatedState.tooManyClaims().toException());
        } else {
            resubmit(claim);
        }
    }

    /** Returns this process's claim with that id; null if it has none. */
    public @Nullable Claim find(ClaimId id) {
        return sent.get(id);
    }

    void resubmit(Claim claim) {
        forget(claim);
        claim.queuedAt = client.scheduler().now();
        unsent.add(claim);
        client.session().demand();
        flush();
        scheduleSweep();
    }

    /** Stops tracking the claim, and leaves the replicated state as it is. */
    public void forget(Claim claim) {
        unsent.remove(claim);
        sent.remove(claim.id);
        claim.id = ClaimId.NONE;
        claim.applied = false;
    }

    /** Stops tracking the claim, and ends it in the replicated state. */
    public void withdraw(Claim claim, Outbox.Waiter waiter) {
        ClaimId id = claim.id;
        forget(claim);
        withdraw(id, waiter);
    }

    /** Ends a claim that is no longer tracked. */
    public void withdraw(ClaimId id, Outbox.Waiter waiter) {
        if (id.isNone()) {
            waiter.done(null);
            return;
        }
        withdrawing++;
        client.outbox().send(client.state().sessions().encode(new Sessions.Command.Withdraw(id)), failure -> {
            withdrawing--;
            waiter.done(failure);
        });
    }

    void flush() {
        Lease lease = unsent.isEmpty() ? null : client.session().usableLease();
        while (lease != null && !unsent.isEmpty()) {
            Claim claim = unsent.iterator().next();
            unsent.remove(claim);
            if (claim instanceof SessionTask task) {
                task.runIn(lease.session());
                continue;
            }
            ClaimId id = new ClaimId(lease.session(), ++requests);
            claim.id = id;
            claim.lease = lease;
            sent.put(id, claim);
            client.port()
                    .propose(
                            claim.command(id),
                            MountHost.Lane.DIRECT,
                            Port.NEVER,
                            (result, failure) -> onResult(id, result, failure));
        }
    }

    private void onResult(ClaimId id, @Nullable Object result, @Nullable Throwable failure) {
        Claim claim = sent.get(id);
        if (claim == null) {
            return;
        }
        if (failure != null && !(failure instanceof ResultLostException)) {
            // Without a deadline, an outcome is unknown only because the node is stopping.
            fail(
                    claim,
                    failure instanceof OutcomeUnknownException
                            ? new NodeClosedException("Not granted: the node has stopped")
                            : failure);
        } else if (Refusal.SESSION_SUSPECTED.equals(result)) {
            resubmit(claim);
        } else if (result instanceof Refusal refusal) {
            fail(claim, refusal.toException());
        } else if (Boolean.FALSE.equals(result)) {
            forget(claim);
            claim.onUnavailable();
        } else {
            claim.applied = true;
            refresh(claim);
        }
    }

    void refreshChanged() {
        for (ClaimId id : client.state().changedClaims()) {
            Claim claim = sent.get(id);
            if (claim != null) {
                refresh(claim);
            }
        }
    }

    void refreshAll() {
        List.copyOf(sent.values()).forEach(this::refresh);
    }

    private void refresh(Claim claim) {
        if (client.state().hasClaim(claim.id)) {
            claim.applied = true;
            claim.refresh();
        } else if (claim.applied) {
            claim.onMissing();
        }
    }

    /** Fails the claims that have waited for a session longer than the propose timeout. */
    private void scheduleSweep() {
        if (sweepScheduled || unsent.isEmpty()) {
            return;
        }
        sweepScheduled = true;
        // Wait a little longer than the command that opens the session, so that its failure can be reported as the
        // cause.
        long timeout = Checks.nanos(client.settings().proposeTimeout()) + 4 * Outbox.RETRY_NANOS;
        client.scheduler().at(unsent.iterator().next().queuedAt + timeout, () -> {
            long now = client.scheduler().now();
            List<Claim> late = unsent.stream()
                    .takeWhile(claim -> now - claim.queuedAt >= timeout)
                    .toList();
            late.forEach(claim -> fail(
                    claim,
                    new DeadlinePassedException(
                            "Not applied: peer " + client.settings().self() + " had no session within "
                                    + timeout / 1_000_000 + " ms. Cause: "
                                    + client.session().describeMissing())));
            sweepScheduled = false;
            scheduleSweep();
        });
    }

    void failAll(RuntimeException failure) {
        List<Claim> all = new ArrayList<>(sent.values());
        all.addAll(unsent);
        all.forEach(claim -> fail(claim, failure));
    }

    private void fail(Claim claim, Throwable failure) {
        forget(claim);
        claim.fail(failure);
    }
}
