package io.zab.testkit.internal.invariant.cluster;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.message.Promise;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;

/** S2: a batch is created only by the leader of its epoch, which has accepted that epoch for itself. */
final class OnlyTheLeaderProposes extends Predicate {
    OnlyTheLeaderProposes() {
        super("S2");
    }

    @Override
    public void broadcast(ModelPeer leader, ModelBatch batch) {
        check(
                leader.role() == Role.LEADING
                        && leader.promised().equals(new Promise(batch.epoch(), PeerId.of(leader.id()))),
                "%s creates %s without leading its epoch",
                leader,
                batch);
    }
}
