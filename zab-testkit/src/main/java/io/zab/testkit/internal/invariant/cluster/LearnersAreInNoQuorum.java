package io.zab.testkit.internal.invariant.cluster;

import io.zab.message.Configuration;
import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelEpoch;
import io.zab.testkit.internal.model.ModelPeer;

/**
 * B5, B6: only a voting member creates records, and only voting members count towards establishing a leader. A learner
 * never does, whatever its log holds. A removed voter may lead until its removal is sealed, and finish that epoch (M5).
 */
final class LearnersAreInNoQuorum extends Predicate {
    LearnersAreInNoQuorum() {
        super("B5, B6");
    }

    @Override
    public void broadcast(ModelPeer leader, ModelBatch batch) {
        ModelEpoch epoch = model().epoch(batch.epoch());
        boolean removed = epoch != null
                && mayLead(leader, epoch.first())
                && !batch.voters().contains(leader.peerId());
        check(
                leader.isVoterIn(batch) || removed,
                "%s creates %s, but is not a voting member in that history",
                leader,
                batch);
    }

    private static boolean mayLead(ModelPeer peer, ModelBatch epochRecord) {
        ModelBatch before = epochRecord.beforePendingChange();
        return peer.isVoterIn(epochRecord) || before != null && peer.isVoterIn(before);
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
                holders >= Model.quorum(epoch.first(), configuration.voters().size()),
                "%s is established in epoch %d, whose record only %d voting members stored",
                peer,
                number,
                holders);

        check(
                mayLead(peer, epoch.first()),
                "%s is established in epoch %d without being a voting member",
                peer,
                number);
    }
}
