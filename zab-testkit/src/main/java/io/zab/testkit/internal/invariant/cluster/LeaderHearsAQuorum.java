package io.zab.testkit.internal.invariant.cluster;

import io.zab.PeerId;
import io.zab.testkit.internal.model.Hearing;
import io.zab.testkit.internal.model.ModelPeer;
import java.util.Set;

/**
 * An established leader has heard from a majority within the leader timeout. Otherwise it must step down, so that its
 * clients do not wait forever.
 */
final class LeaderHearsAQuorum extends Predicate {
    LeaderHearsAQuorum() {
        super("lead");
    }

    @Override
    public void leads(ModelPeer leader, Hearing hearing, long epochRecordsMax) {
        Set<PeerId> lately = hearing.peersHeardLately();
        check(
                !hearing.mustHaveSteppedDown(
                        model().isMajority(lately, leader.submitted().tip())),
                "%s keeps leading, but recently heard only from peers %s",
                leader,
                lately);
    }
}
