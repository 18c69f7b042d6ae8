package io.zab.testkit.internal.invariant.cluster;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.message.Message;
import io.zab.message.Promise;
import io.zab.testkit.internal.model.ModelPeer;

/** S18: an accepted epoch is durable before it is reported, and a peer sends acks only in its accepted epoch. */
final class AcceptedEpochDurableFirst extends Predicate {
    AcceptedEpochDurableFirst() {
        super("S18");
    }

    @Override
    public void send(ModelPeer from, PeerId to, Message message) {
        if (message instanceof Message.NewEpoch offer) {
            check(
                    from.durablePromise().equals(new Promise(offer.epoch(), PeerId.of(from.id()))),
                    "%s sends %s to peer %s without a matching accepted epoch",
                    from,
                    message,
                    to);
        } else if (message instanceof Message.AckEpoch ack) {
            check(
                    from.durablePromise().equals(new Promise(ack.epoch(), to)),
                    "%s sends %s to peer %s without a matching accepted epoch",
                    from,
                    message,
                    to);
        } else if (message instanceof Message.HeartbeatAck ack) {
            check(
                    from.promised().equals(new Promise(ack.epoch(), to)),
                    "%s sends %s to peer %s without a matching accepted epoch",
                    from,
                    message,
                    to);
        } else if (message instanceof Message.Ack ack) {
            // A prospective leader that fetches a history sends acks to the follower that provides it.
            PeerId leader = from.role() == Role.LEADING ? PeerId.of(from.id()) : to;
            check(
                    from.promised().equals(new Promise(ack.epoch(), leader)),
                    "%s sends %s to peer %s without a matching accepted epoch",
                    from,
                    message,
                    to);
        }
    }
}
