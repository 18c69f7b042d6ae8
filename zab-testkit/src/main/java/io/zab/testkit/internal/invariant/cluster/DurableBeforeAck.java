package io.zab.testkit.internal.invariant.cluster;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;

/**
 * S17: acks, {@code AckEpoch} and {@code Pull} histories, and votes refer only to records that are durable at the
 * sender.
 */
final class DurableBeforeAck extends Predicate {
    DurableBeforeAck() {
        super("S17");
    }

    @Override
    public void send(ModelPeer from, PeerId to, Message message) {
        switch (message) {
            case Message.Ack ack -> check(from, ack.durable(), message);
            case Message.AckEpoch ack -> check(from, ack.range().last(), message);
            case Message.Pull pull -> check(from, pull.range().last(), message);
            case Message.Notify notify -> check(from, notify.own().last(), message);
            default -> {}
        }
    }

    private void check(ModelPeer from, Zxid zxid, Message message) {
        if (zxid.equals(from.durable().last())) {
            return;
        }
        ModelBatch batch = model().endingWith(zxid);
        check(
                batch != null && from.holds(batch),
                "%s sends %s, but its log is durable only up to %s",
                from,
                message,
                from.durable().last());
    }
}
