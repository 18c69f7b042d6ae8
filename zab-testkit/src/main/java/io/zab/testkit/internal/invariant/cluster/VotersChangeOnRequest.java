package io.zab.testkit.internal.invariant.cluster;

import io.zab.PeerId;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelChange;
import io.zab.testkit.internal.model.ModelEpoch;
import io.zab.testkit.internal.model.ModelPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * M3, M4, M7: a leader changes the voters only for a request that it has received and does not refuse, and adds only
 * listening peers that hold its epoch record. It reports success only when the seal is committed.
 */
final class VotersChangeOnRequest extends Predicate {
    /** A voter change in a log, and the requests that may have caused it and have not been refused. */
    private record Appended(ModelBatch configuration, List<ModelChange> causes) {}

    private final List<Appended> appended = new ArrayList<>();

    VotersChangeOnRequest() {
        super("M3, M4, M7");
    }

    @Override
    public void broadcast(ModelPeer leader, ModelBatch batch) {
        ModelBatch parent = batch.parent();
        if (parent == null || !batch.changesVoters()) {
            return;
        }
        List<ModelChange> causes = new ArrayList<>(model().voterSets().requests());
        causes.removeIf(change ->
                change.peer() != leader.id() || !change.applyTo(parent.voters()).equals(batch.voters()));
        check(
                !causes.isEmpty(),
                "%s changes the voters from %s to %s without a request",
                leader,
                parent.voters(),
                batch.voters());
        appended.add(new Appended(batch, causes));
        ModelEpoch epoch = Objects.requireNonNull(model().epoch(batch.epoch()));
        Objects.requireNonNull(batch.configuration()).voters().forEach((id, storage) -> {
            if (!parent.voters().contains(id)) {
                ModelPeer added = model().peer(id.value());
                check(!added.dialOnly(), "%s adds the dial-only %s", leader, added);
                check(
                        epoch.heldBy(storage) || added.rolledBack(),
                        "%s adds %s, which has not caught up",
                        leader,
                        added);
            }
        });
    }

    @Override
    public void changed(ModelChange change, ModelChange.Result result, Set<PeerId> voters) {
        if (result == ModelChange.Result.NOT_APPLIED) {
            for (Appended each : appended) {
                each.causes.remove(change);
                check(!each.causes.isEmpty(), "%s is refused, but was appended as %s", change, each.configuration);
            }
        } else if (result == ModelChange.Result.APPLIED) {
            List<Set<PeerId>> settled = settledSince(change);
            check(
                    settled.stream().anyMatch(each -> change.applyTo(each).equals(each)),
                    "%s succeeds, but the voters with a committed seal have been %s since it was submitted",
                    change,
                    settled);
            check(settled.contains(voters), "%s reports the voters %s instead of one of %s", change, voters, settled);
        }
    }

    /** Returns the voters of each configuration that was the newest with a committed seal while the request ran. */
    private List<Set<PeerId>> settledSince(ModelChange change) {
        List<Set<PeerId>> settled = new ArrayList<>();
        ModelBatch at = model().committed().sealedConfigured();
        while (at != null) {
            settled.add(at.voters());
            at = at == change.settled() ? null : at.sealedConfigured();
        }
        return settled;
    }
}
