package io.zab.recipes.internal.lock;

import io.zab.NodeClosedException;
import io.zab.OutcomeUnknownException;
import io.zab.recipes.internal.client.RecipeClient;
import io.zab.recipes.internal.client.RecipeHost;
import io.zab.recipes.internal.client.StateListener;
import io.zab.recipes.internal.state.Checks;
import io.zab.recipes.internal.state.ClaimId;
import io.zab.recipes.internal.state.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** One node's side of forced releases: those that it has asked for, and those that end its own holds. */
final class ForcedReleases implements StateListener {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final RecipeClient client;
    private final LockState locks;
    private final Map<ClaimId, Runnable> ownHolds = new LinkedHashMap<>();
    private final Set<Pending> pending = new LinkedHashSet<>();

    ForcedReleases(RecipeClient client, LockState locks) {
        this.client = client;
        this.locks = locks;
        client.observe(this);
    }

    // ---- The holder's node

    /** Runs the action once if the hold is revoked: under the monitor, and before any later renewal can complete. */
    void track(ClaimId claim, Runnable onRevoked) {
        ownHolds.put(claim, onRevoked);
        check(claim);
    }

    void untrack(ClaimId claim) {
        ownHolds.remove(claim);
    }

    @Override
    public void afterRecord() {
        client.state().changedClaims().forEach(this::check);
    }

    @Override
    public void afterRestore() {
        List.copyOf(ownHolds.keySet()).forEach(this::check);
    }

    private void check(ClaimId claim) {
        Runnable onRevoked = ownHolds.get(claim);
        if (onRevoked != null && locks.isRevoked(claim)) {
            ownHolds.remove(claim);
            onRevoked.run();
        }
    }

    // ---- The caller's node

    /** The caller must not hold the monitor. */
    CompletableFuture<Boolean> release(Kind kind, String name, long token) {
        byte[] record = locks.extension().encode(new LockExtension.Command.Revoke(kind, name, token));
        return client.operation(
                completion -> client.proposeWithPriority(record, (result, failure) -> {
                    if (Boolean.TRUE.equals(result)) {
                        new Pending(kind.named(name), locks.holdersWith(name, token), completion).poll();
                    } else {
                        completion.complete(result, failure);
                    }
                }),
                Boolean.class::cast);
    }

    @Override
    public void onClose(NodeClosedException closed) {
        List.copyOf(pending).forEach(Pending::poll);
    }

    /** A committed revocation whose caller waits for the holds to end. */
    private final class Pending {
        private final String label;
        private final Deque<ClaimId> holders;
        private final RecipeHost.Completion completion;
        private final long deadline;
        private boolean done;

        Pending(String label, List<ClaimId> holders, RecipeHost.Completion completion) {
            this.label = label;
            this.holders = new ArrayDeque<>(holders);
            this.completion = completion;
            this.deadline = client.scheduler().now()
                    + holders.stream()
                            .mapToLong(locks.extension()::expiryNanos)
                            .max()
                            .orElse(0)
                    + Checks.nanos(client.settings().proposeTimeout());
            pending.add(this);
        }

        void poll() {
            if (done) {
                return;
            }
            while (!holders.isEmpty() && locks.request(holders.getFirst()) == null) {
                holders.removeFirst();
            }
            done = holders.isEmpty() || client.isClosed() || client.scheduler().now() >= deadline;
            if (!done) {
                client.scheduler().after(POLL_NANOS, this::poll);
                return;
            }
            pending.remove(this);
            if (holders.isEmpty()) {
                completion.complete(true, null);
            } else {
                completion.complete(
                        null,
                        new OutcomeUnknownException("The forced release of " + label + " is committed, but this node "
                                + (client.isClosed() ? "closed" : "timed out")
                                + " before the hold had ended. Repeat the call with the same token to wait for that"));
            }
        }
    }
}
