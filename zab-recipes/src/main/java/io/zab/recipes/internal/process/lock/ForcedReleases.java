package io.zab.recipes.internal.process.lock;

import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.LockCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.ReleaseWaits;
import io.zab.recipes.internal.process.StateListener;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** One process's side of forced releases: those that it has asked for, and those that end its own holds. */
final class ForcedReleases implements StateListener {

    private final RecipeProcess process;
    private final Map<ClaimId, Runnable> ownHolds = new LinkedHashMap<>();
    private final ReleaseWaits waits;

    ForcedReleases(RecipeProcess process) {
        this.process = process;
        this.waits = new ReleaseWaits(process, "hold");
        process.observe(this);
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
        process.views().changedClaims().forEach(this::check);
    }

    @Override
    public void afterRestore() {
        List.copyOf(ownHolds.keySet()).forEach(this::check);
    }

    private void check(ClaimId claim) {
        Runnable onRevoked = ownHolds.get(claim);
        if (onRevoked != null && process.views().claim(claim) instanceof View.Grant grant && grant.revoked()) {
            ownHolds.remove(claim);
            onRevoked.run();
        }
    }

    // ---- The caller's node

    /** The caller must not hold the monitor. */
    CompletableFuture<Boolean> release(Kind kind, String name, long token) {
        byte[] record = Records.encode(new LockCommand.Revoke(kind, name, token));
        return process.operation(
                completion -> process.proposeWithPriority(record, (result, failure) -> {
                    if (Boolean.TRUE.equals(result)) {
                        waits.await(kind.named(name), new Query.HoldExpiry(name, token), completion);
                    } else {
                        completion.complete(result, failure);
                    }
                }),
                Boolean.class::cast);
    }
}
