package io.zab.testkit.internal.invariant.cluster;

import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;

/**
 * S21: an established leader holds all records committed in earlier epochs, even if it proposes only its epoch record.
 */
final class LeaderCompleteness extends Predicate {
    LeaderCompleteness() {
        super("S21");
    }

    @Override
    public void established(ModelPeer peer, long epoch) {
        ModelBatch earlier = PrimaryIntegrity.committedBefore(model(), epoch);
        if (earlier != null) {
            check(
                    peer.submitted().contains(earlier),
                    "%s is established in epoch %d without the committed %s",
                    peer,
                    epoch,
                    earlier);
        }
    }
}
