package io.zab.testkit.internal.invariant.cluster;

import io.zab.message.Configuration;
import io.zab.message.FormationId;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelEpoch;
import io.zab.testkit.internal.model.ModelPeer;
import org.jspecify.annotations.Nullable;

/**
 * B2 to B4: the first seal is created only after all voters durably hold the configuration. No client record precedes
 * it, and only one cluster identity is ever sealed.
 */
final class BootstrapPrecedesClientRecords extends Predicate {
    private @Nullable FormationId sealed;

    BootstrapPrecedesClientRecords() {
        super("B4");
    }

    @Override
    public void broadcast(ModelPeer leader, ModelBatch batch) {
        check(!batch.ofClients() || batch.sealed(), "%s creates %s before the seal", leader, batch);
        ModelBatch parent = batch.parent();
        if (!batch.seals() || parent == null || parent.sealed()) {
            return;
        }
        ModelEpoch epoch = model().epoch(batch.epoch());
        Configuration configuration = batch.configuration();
        check(epoch != null && configuration != null, "%s creates seal %s without a configuration", leader, batch);
        if (epoch == null || configuration == null) {
            return;
        }
        configuration
                .voters()
                .forEach((peer, storage) -> check(
                        epoch.heldBy(storage),
                        "%s creates seal %s, but peer %s never stored its configuration",
                        leader,
                        batch,
                        peer));
        check(sealed == null || sealed.equals(configuration.formation()), "%s seals a second cluster identity", leader);
        sealed = configuration.formation();
    }
}
