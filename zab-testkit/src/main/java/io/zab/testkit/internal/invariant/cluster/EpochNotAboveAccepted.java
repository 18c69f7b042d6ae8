package io.zab.testkit.internal.invariant.cluster;

import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;

/** S11: a peer appends no record from an epoch above its accepted epoch. */
final class EpochNotAboveAccepted extends Predicate {
    EpochNotAboveAccepted() {
        super("S11");
    }

    @Override
    public void append(ModelPeer peer, ModelBatch batch) {
        check(
                batch.epoch() <= peer.promised().epoch(),
                "%s appends %s, which is above its accepted epoch",
                peer,
                batch);
    }
}
