package io.zab.testkit.internal.invariant.cluster;

import io.zab.Role;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;

/** S30: a looking or stopped peer does not change its log. */
final class SingleOwner extends Predicate {
    SingleOwner() {
        super("S30");
    }

    @Override
    public void append(ModelPeer peer, ModelBatch batch) {
        check(peer.alive() && peer.role() != Role.LOOKING, "%s appends %s without leading or following", peer, batch);
    }

    @Override
    public void remove(ModelPeer peer, ModelBatch removed, long epoch, ModelBatch becomes, boolean snapshot) {
        check(peer.alive() && peer.role() != Role.LOOKING, "%s removes %s without leading or following", peer, removed);
    }
}
