package io.zab.testkit.internal.invariant.cluster;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.protocol.PeerStatus;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;

/** S19, S22: no peer reports a record as committed, or applies it, before a quorum holds it durably. */
final class CommitNeedsAQuorum extends Predicate {
    CommitNeedsAQuorum() {
        super("S19, S22");
    }

    @Override
    public void send(ModelPeer from, PeerId to, Message message) {
        switch (message) {
            case Message.Records records -> claim(from, records.commit(), message);
            case Message.Heartbeat heartbeat -> claim(from, heartbeat.commit(), message);
            case Message.HandOver transferLeadership -> claim(from, transferLeadership.commit(), message);
            case Message.ReadIndexReply reply -> claim(from, reply.point(), message);
            case Message.UpToDate upToDate -> claim(from, upToDate.commit(), message);
            case Message.Notify notify -> claim(from, notify.knownCommit().zxid(), message);
            case Message.AckEpoch ack -> ack.commits().forEach(commit -> claim(from, commit.zxid(), message));
            default -> {}
        }
    }

    @Override
    public void handedOver(ModelPeer peer, ModelBatch batch) {
        check(
                model().isCommitted(batch),
                "%s queues uncommitted %s for apply; the last commit is %s",
                peer,
                batch,
                model().committed());
    }

    @Override
    public void status(ModelPeer peer, PeerStatus status) {
        claim(peer, status.committed(), status);
        check(
                !status.applied().isAfter(status.committed()),
                "%s has applied %s, past its commit point %s",
                peer,
                status.applied(),
                status.committed());
    }

    private void claim(ModelPeer from, Zxid zxid, Object where) {
        if (zxid.equals(model().committed().last())) {
            return;
        }
        ModelBatch batch = model().endingWith(zxid);
        check(
                batch != null && model().isCommitted(batch),
                "%s reports %s as committed in %s; the last commit is %s",
                from,
                zxid,
                where,
                model().committed());
    }
}
