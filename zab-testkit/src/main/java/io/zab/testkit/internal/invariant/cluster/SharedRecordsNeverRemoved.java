package io.zab.testkit.internal.invariant.cluster;

import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelEpoch;
import io.zab.testkit.internal.model.ModelPeer;

/** S14: a follower never removes a record that its leader also holds. It would be missing until it is sent again. */
final class SharedRecordsNeverRemoved extends Predicate {
    SharedRecordsNeverRemoved() {
        super("S14");
    }

    @Override
    public void remove(ModelPeer peer, ModelBatch removed, long number, ModelBatch becomes, boolean snapshot) {
        ModelEpoch epoch = model().epoch(number);
        check(
                epoch == null || !epoch.tip().hasBefore(removed),
                "%s removes %s (to %s), which the leader of epoch %d holds",
                peer,
                removed,
                becomes,
                number);
    }
}
