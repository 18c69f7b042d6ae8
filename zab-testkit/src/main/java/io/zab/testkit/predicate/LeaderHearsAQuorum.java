package io.zab.testkit.predicate;

import io.zab.testkit.model.Hearing;
import io.zab.testkit.model.ModelPeer;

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
        int lately = hearing.lately();
        check(
                2 * lately > model().size(),
                "%s keeps leading, but recently heard from only %d peers, including itself",
                leader,
                lately);
    }
}
