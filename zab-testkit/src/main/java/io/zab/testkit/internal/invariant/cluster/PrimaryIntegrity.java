package io.zab.testkit.internal.invariant.cluster;

import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelEpoch;
import io.zab.testkit.internal.model.ModelPeer;
import org.jspecify.annotations.Nullable;

/** S7: a leader that proposes in epoch e holds every record committed in an earlier epoch. */
final class PrimaryIntegrity extends Predicate {
    PrimaryIntegrity() {
        super("S7");
    }

    @Override
    public void broadcast(ModelPeer leader, ModelBatch batch) {
        ModelBatch earlier = committedBefore(model(), batch.epoch());
        if (earlier != null) {
            check(
                    leader.submitted().contains(earlier),
                    "%s creates %s without the committed %s",
                    leader,
                    batch,
                    earlier);
        }
    }

    /** Returns the last batch committed in an epoch before {@code number}, or null. */
    static @Nullable ModelBatch committedBefore(Model model, long number) {
        ModelBatch earlier = model.committed();
        while (earlier.epoch() >= number) {
            ModelEpoch epoch = model.epoch(earlier.epoch());
            ModelBatch before = epoch == null ? null : epoch.first().parent();
            if (before == null) {
                return null;
            }
            earlier = before;
        }
        return earlier.committedIn() < number ? earlier : null;
    }
}
