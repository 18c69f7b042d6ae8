package io.zab.recipes.internal.process.lock;

import io.zab.MountHost;
import io.zab.OutcomeUnknownException;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.Command;
import io.zab.recipes.internal.format.command.EndLingering;
import io.zab.recipes.internal.format.command.LockCommand.Revoke;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.process.RecipeHost.Completion;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.ReleaseWaits;
import io.zab.recipes.internal.process.StateListener;
import io.zab.recipes.lock.Holder;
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
        return process.operation(completion -> endHold(new Revoke(kind, name, token), completion), Boolean.class::cast);
    }

    /** Like {@link #release}, and then frees a lock whose hold lingers. */
    CompletableFuture<Boolean> releaseNow(String name, long token) {
        Revoke revoke = new Revoke(Kind.LOCK, name, token);
        return process.operation(
                completion -> endHold(revoke, ifTrue(completion, () -> endLingering(revoke, completion))),
                Boolean.class::cast);
    }

    private void endHold(Revoke revoke, Completion completion) {
        if (revoke.kind() == Kind.LOCK && !process.callLocked(this::isRevokeRepeatable)) {
            revokeUnlessEnded(revoke, completion);
        } else {
            process.proposeWithPriority(Records.encode(revoke), ifTrue(completion, () -> awaitEnd(revoke, completion)));
        }
    }

    /** The state's version never falls, so true also holds for every record that this process proposes later. */
    private boolean isRevokeRepeatable() {
        return process.views().has(Feature.REPEATABLE_RELEASE);
    }

    /**
     * Before version 10, a revocation frees the lock of a lingering hold. So this reads first, and revokes only a current
     * hold that is not revoked yet. Those versions have no record that could check this atomically.
     */
    private void revokeUnlessEnded(Revoke revoke, Completion completion) {
        Completion onHolders = RecipeProcess.onAnswer(
                completion,
                answer -> answer.all(View.Held.class)
                        .map(View.Held::holder)
                        .filter(holder -> holder.token() == revoke.token())
                        .findAny()
                        .ifPresentOrElse(
                                holder -> revokeListed(revoke, holder, completion),
                                () -> completion.complete(false, null)));
        process.views()
                .read(
                        new Query.Holders(revoke.kind(), revoke.name()),
                        MountHost.Lane.PRIORITY,
                        process.settings().proposeTimeout(),
                        onHolders);
    }

    private void revokeListed(Revoke revoke, Holder holder, Completion completion) {
        if (holder.revoked()) {
            awaitEnd(revoke, completion);
            return;
        }
        process.views().fetch(expiryOf(revoke), RecipeProcess.onAnswer(completion, expiry -> {
            if (expiry.amount() == 0) {
                completion.complete(true, null); // It is listed but has ended, so it lingers.
            } else {
                propose(revoke, ifTrue(completion, () -> awaitEnd(revoke, completion)));
            }
        }));
    }

    private void awaitEnd(Revoke revoke, Completion completion) {
        waits.await(revoke.kind().named(revoke.name()), expiryOf(revoke), completion);
    }

    private static Query expiryOf(Revoke revoke) {
        return new Query.HoldExpiry(revoke.name(), revoke.token());
    }

    /** Before version 10, a second revocation frees the lock, unless the upgrade precedes it in the log. */
    private void endLingering(Revoke ended, Completion completion) {
        boolean repeatable = isRevokeRepeatable();
        propose(repeatable ? new EndLingering(ended.name(), ended.token()) : ended, (result, failure) -> {
            Throwable cause = result instanceof Refusal refusal ? refusal.toException() : failure;
            if (cause != null) {
                var partial = new OutcomeUnknownException("The hold of " + Kind.LOCK.named(ended.name())
                        + " has ended, but the lock may still be taken. Repeat the call");
                completion.complete(null, partial.initCause(cause));
            } else if (repeatable != isRevokeRepeatable()) {
                endLingering(ended, completion);
            } else {
                completion.complete(true, null);
            }
        });
    }

    /** Proposes under the monitor, so it never waits for capacity. */
    private void propose(Command command, Completion completion) {
        byte[] record = Records.encode(command);
        process.gateOf(record).whenOpen(failure -> {
            if (failure == null) {
                process.host()
                        .propose(
                                record,
                                MountHost.Lane.PRIORITY,
                                process.settings().proposeTimeout(),
                                completion);
            } else {
                completion.complete(null, failure);
            }
        });
    }

    /** Returns a completion that runs the next step after the result true, and passes every other outcome on. */
    private static Completion ifTrue(Completion completion, Runnable next) {
        return (result, failure) -> {
            if (Boolean.TRUE.equals(result)) {
                next.run();
            } else {
                completion.complete(result, failure);
            }
        };
    }
}
