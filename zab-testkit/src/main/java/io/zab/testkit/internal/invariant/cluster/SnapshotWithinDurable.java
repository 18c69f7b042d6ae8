package io.zab.testkit.internal.invariant.cluster;

import io.zab.Zxid;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;

/**
 * S22: a published snapshot covers only records that are committed and locally durable, and never precedes the seal
 * (B4).
 */
final class SnapshotWithinDurable extends Predicate {
    SnapshotWithinDurable() {
        super("S22");
    }

    @Override
    public void snapshot(ModelPeer peer, Zxid zxid) {
        ModelBatch batch = model().endingWith(zxid);
        check(
                batch != null && model().isCommitted(batch) && peer.durable().contains(batch) && batch.sealed(),
                "%s publishes a snapshot at %s, which is not committed, durable and sealed",
                peer,
                zxid);
    }
}
