package io.zab.testkit.internal.invariant.cluster;

import io.zab.message.Configuration;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;

/**
 * S29, B7, M2: a new configuration follows a sealed one, so at most two are active. It changes either the directory of
 * one voter or the set of voters, or raises the payload limit (B12), and nothing else.
 */
final class OnePendingConfiguration extends Predicate {
    OnePendingConfiguration() {
        super("S29");
    }

    @Override
    public void broadcast(ModelPeer leader, ModelBatch batch) {
        ModelBatch parent = batch.parent();
        if (!batch.rebinds() || parent == null) {
            return;
        }
        ModelBatch newest = parent.configured();
        check(
                newest != null && newest.last().equals(parent.sealedConfiguration()),
                "%s creates configuration %s, but only %s is sealed",
                leader,
                batch,
                parent.sealedConfiguration());
        Configuration before = parent.configuration();
        Configuration after = batch.configuration();
        if (before == null || after == null) {
            return;
        }
        boolean raised = after.payloadBytesMax() > before.payloadBytesMax();
        long changed = after.voters().entrySet().stream()
                .filter(voter -> before.voters().containsKey(voter.getKey()))
                .filter(voter -> !before.binds(voter.getKey(), voter.getValue()))
                .count();
        check(
                changed + (batch.changesVoters() ? 1 : 0) + (raised ? 1 : 0) == 1
                        && before.formation().equals(after.formation())
                        && before.payloadBytesMax() <= after.payloadBytesMax(),
                "%s replaces %s with %s, but may change either one directory or the set of voters, or raise the payload limit",
                leader,
                before,
                after);
    }
}
