package io.zab.recipes.sim;

import io.zab.Zxid;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Session;
import io.zab.recipes.internal.state.RecipeParts;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks that a renewal overtakes no threat that any node had applied when it began. It recognizes a threat by its effect on the
 * reference state, so it does not depend on how the nodes classify commands. It uses no clock.
 */
final class RenewalChecks {
    private final RecipeRun run;
    private final Map<Integer, Long> lastThreat = new HashMap<>();
    private final Set<Object> revoked = new HashSet<>();
    private List<Session> sessions = List.of();

    RenewalChecks(RecipeRun run) {
        this.run = run;
    }

    void afterRecord(LogEntry entry) {
        RecipeParts parts = run.reference().node.parts();
        for (Session before : sessions) {
            Session after = parts.state().sessions().get(before.id());
            boolean expired = before.isSuspected() && entry.isFor(LogEntry.TICK);
            if (after == null ? !expired : after.suspicion() == entry.zxid()) {
                onThreat(before, entry);
            }
        }
        sessions = parts.state().sessions().matching(_ -> true);
        for (var request : parts.locks().requests()) {
            if (parts.locks().isRevoked(request.key()) && revoked.add(request.key())) {
                onRevoked(request.key(), entry);
            }
        }
        for (var job : parts.jobs().jobs()) {
            var current = job.value().current();
            if (current.exists() && parts.jobs().viewOf(current.runner()).revoked() && revoked.add(current.token())) {
                onRevoked(current.runner(), entry);
            }
        }
    }

    private void onRevoked(ClaimId claim, LogEntry entry) {
        onThreat(run.reference().state().sessions().get(claim.session()), entry);
    }

    private void onThreat(Session session, LogEntry entry) {
        lastThreat.put(session.peer(), entry.zxid());
        run.onThreat(session.peer());
    }

    /** Returns the check for the completion of a renewal that begins now. It must wait for the threat, even if its node happens to have applied that. */
    Consumer<Zxid> begin(SimNode node) {
        long threat = lastThreat.getOrDefault(node.id(), 0L);
        long newest = run.applied();
        return awaited -> {
            long applied = node.server().state().zxid();
            run.check(
                    Math.min(applied, awaited.value()) >= threat,
                    "RenewalSeesThreats",
                    "%s awaited %s and renewed at %s, despite the threat %s",
                    node,
                    awaited,
                    new Zxid(applied),
                    new Zxid(threat));
            if (applied < newest) {
                run.count(Activity.OVERTAKING_RENEWALS);
            }
        };
    }
}
