package io.zab.testkit.internal.invariant.cluster;

import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;

/**
 * S20: every quorum has a member that durably holds all committed records. Rolled-back directories are in no quorum.
 */
final class CommittedSurvives extends Predicate {
    CommittedSurvives() {
        super("S20");
    }

    @Override
    public void durable(ModelPeer peer) {
        survives();
    }

    @Override
    public void recovered(ModelPeer peer) {
        survives();
    }

    @Override
    public void committed(ModelBatch batch, long epoch) {
        survives();
    }

    private void survives() {
        ModelBatch last = model().committed();
        int without = 0;
        for (ModelPeer peer : model().peers()) {
            if (peer.isVoterIn(last) && !peer.rolledBack() && !peer.holds(last)) {
                without++;
            }
        }
        check(
                without < Model.quorum(last, model().voterSets().committed().size()),
                "a quorum of %d voting members lacks the committed %s: %s",
                without,
                last,
                model().peers());
    }
}
