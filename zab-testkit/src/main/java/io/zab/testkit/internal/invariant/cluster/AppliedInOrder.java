package io.zab.testkit.internal.invariant.cluster;

import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;

/**
 * S3 to S6: each state machine applies the committed history, from the start or a snapshot, without gaps or duplicates.
 */
final class AppliedInOrder extends Predicate {
    AppliedInOrder() {
        super("S3-S6");
    }

    @Override
    public void applied(ModelPeer peer, ModelBatch batch, long digest) {
        check(model().isCommitted(batch), "%s applies %s, which is not committed", peer, batch);
        check(batch.parent() == peer.applied(), "%s applies %s out of order, after %s", peer, batch, peer.applied());
    }

    @Override
    public void restored(ModelPeer peer, ModelBatch at, long digest) {
        check(model().isCommitted(at), "%s is restored at %s, which is not committed", peer, at);
        check(at.depth() >= peer.applied().depth(), "%s is restored at %s, before its last applied batch", peer, at);
    }
}
