package io.zab.recipes.internal.state.lock;

import io.zab.Codec;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.Acquire;
import io.zab.recipes.internal.format.command.LockCommand;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/**
 * What mount version 2 adds to {@link LockState}: forced releases, and the payloads of election candidates. Rows and
 * timers are keyed by {@link LockState.Request#order}, and end with their request.
 *
 * <p>A revoked hold keeps its permits until its node withdraws it, or a timer of 1.25 of that node's leases fires. A node
 * invalidates the hold when it applies the revocation. Every renewal that it completes before that began before the
 * revocation was applied anywhere, so the lease runs out before the timer fires.
 */
public final class LockExtension extends RecipeState<LockCommand> {

    /** Like a lock, an election with a payload up to this size works in a namespace that has reached its quota. */
    private static final int SMALL_PAYLOAD_BYTES = 1024;

    private final LockState locks;
    private final Table<Long, ClaimId> revoked = new Table<>(Codec.longs(), ClaimId.CODEC, (_, _) -> Charges.ROW_BYTES);
    private final Table<Long, byte[]> payloads =
            new Table<>(Codec.longs(), Codec.bytes(), (_, payload) -> charge(payload));

    LockExtension(ReplicatedState state, LockState locks) {
        super(state, LockCommand.class);
        state.reserveFor(payloads);
        this.locks = locks;
    }

    private static long charge(byte[] payload) {
        return (long) Charges.ROW_BYTES + payload.length;
    }

    boolean isRevoked(LockState.Request request) {
        return revoked.get(request.order()) != null;
    }

    String payloadOf(LockState.Request request) {
        byte[] payload = payloads.get(request.order());
        return payload == null ? "" : new String(payload, StandardCharsets.UTF_8);
    }

    @Override
    protected Result apply(LockCommand command) {
        return switch (command) {
            case LockCommand.Revoke revoke -> revoke(revoke);
            case LockCommand.Campaign campaign -> campaign(campaign);
        };
    }

    private Result revoke(LockCommand.Revoke revoke) {
        Refusal refusal = state.checkName(revoke.kind(), revoke.name());
        if (refusal != null) {
            return refusal;
        }
        List<ClaimId> holders = locks.holdersWith(revoke.name(), revoke.token());
        for (ClaimId claim : holders) {
            LockState.Request request = Objects.requireNonNull(locks.request(claim));
            // A repeated command must not start the timer again.
            if (!isRevoked(request)) {
                revoked.put(request.order(), claim);
                state.timers().start(this, request.order(), expiryNanos(claim));
                state.markChanged(claim);
            }
        }
        return Result.of(!holders.isEmpty() || locks.lingering().revoke(revoke.name(), revoke.token()));
    }

    /** Returns how long the cluster waits for the node of a revoked hold. */
    long expiryNanos(ClaimId claim) {
        long lease =
                Objects.requireNonNull(state.sessions().get(claim.session())).leaseNanos();
        return lease + lease / 4;
    }

    private Result campaign(LockCommand.Campaign campaign) {
        long bytes = charge(campaign.payload()) + 2 * Charges.ofRow(campaign.name());
        long quotaBytes = campaign.payload().length > SMALL_PAYLOAD_BYTES ? bytes : 0;
        Refusal refusal = Checks.first(
                Checks.value(campaign.payload()),
                state.budget().check(Namespace.nameIn(campaign.name()), quotaBytes, 0),
                state.fitsReserve(bytes) || state.fitsShare(campaign.name(), bytes) ? null : state.checkMemory(bytes));
        if (refusal != null) {
            return refusal;
        }
        Result result = locks.apply(new Acquire(campaign.claim(), Kind.ELECTION, campaign.name(), 1, 1, true));
        if (!(result instanceof Refusal)) {
            payloads.put(state.zxid(), campaign.payload());
            state.chargeReserved(campaign.name(), charge(campaign.payload()));
        }
        return result;
    }

    @Override
    protected void onTimer(long order) {
        locks.endClaim(revoked.require(order), false);
    }

    void onRequestEnded(LockState.Request request) {
        byte[] payload = payloads.remove(request.order());
        if (payload != null) {
            state.chargeReserved(request.name(), -charge(payload));
        }
        if (revoked.remove(request.order()) != null) {
            state.timers().cancel(this, request.order());
        }
    }

    /** A payload's row has no name, so its table cannot charge the namespace. */
    @Override
    protected void reindex() {
        for (var row : locks.requests()) {
            byte[] payload = payloads.get(row.value().order());
            if (payload != null) {
                state.chargeReserved(row.value().name(), charge(payload));
            }
        }
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(revoked, payloads);
    }
}
