package io.zab.testkit.internal.invariant.cluster;

import io.zab.Role;
import io.zab.testkit.internal.model.ModelPeer;

/** G6: a peer starts to lead or follow only after all log operations of its previous role are durable. */
final class RoleWaitsForTheLog extends Predicate {
    RoleWaitsForTheLog() {
        super("G6");
    }

    @Override
    public void role(ModelPeer peer, Role from, Role to) {
        check(
                to != Role.FOLLOWING && to != Role.LEADING || peer.settled(),
                "%s becomes %s with log writes still pending",
                peer,
                to);
    }
}
