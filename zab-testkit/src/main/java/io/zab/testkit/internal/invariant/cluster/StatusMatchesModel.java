package io.zab.testkit.internal.invariant.cluster;

import io.zab.protocol.PeerStatus;
import io.zab.testkit.internal.model.ModelPeer;

/** The last zxid, durable zxid and accepted epoch in a peer's status agree with the model. */
final class StatusMatchesModel extends Predicate {
    StatusMatchesModel() {
        super("status");
    }

    @Override
    public void status(ModelPeer peer, PeerStatus status) {
        check(status.last().equals(peer.submitted().last()), "%s wrongly reports last zxid %s", peer, status.last());
        check(
                !status.durable().isAfter(peer.durable().last()),
                "%s wrongly reports %s as durable",
                peer,
                status.durable());
        check(
                status.promisedEpoch() <= peer.promised().epoch(),
                "%s wrongly reports accepted epoch %d",
                peer,
                status.promisedEpoch());
    }
}
