package io.zab.testkit.predicate;

import io.zab.PeerId;
import io.zab.message.Configuration;
import io.zab.message.StorageId;
import io.zab.testkit.model.Model;
import io.zab.testkit.model.ModelBatch;
import io.zab.testkit.model.ModelEpoch;
import io.zab.testkit.model.ModelPeer;

/**
 * B5, B6: only a voting member creates records, and only voting members count towards establishing a leader. A learner
 * never does, whatever its log holds.
 */
final class LearnersAreInNoQuorum extends Predicate {
    LearnersAreInNoQuorum() {
        super("B5, B6");
    }

    @Override
    public void broadcast(ModelPeer leader, ModelBatch batch) {
        check(leader.countsIn(batch), "%s creates %s, but is not a voting member in that history", leader, batch);
    }

    @Override
    public void established(ModelPeer peer, long number) {
        ModelEpoch epoch = model().epoch(number);
        Configuration configuration = epoch == null ? null : epoch.first().configuration();
        if (epoch == null || configuration == null) {
            return;
        }
        long holders =
                configuration.voters().values().stream().filter(epoch::heldBy).count();
        check(
                holders >= Model.quorum(epoch.first(), model().size()),
                "%s is established in epoch %d, whose record only %d voting members stored",
                peer,
                number,
                holders);
        StorageId storage = peer.storage();
        check(
                storage != null && configuration.binds(PeerId.of(peer.id()), storage),
                "%s is established in epoch %d without being a voting member",
                peer,
                number);
    }
}
