package io.zab.testkit.duty;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.message.Message;
import org.jspecify.annotations.Nullable;

/**
 * A peer votes only for a current candidate that it is connected to both ways, and follows no leader on outdated
 * information (ZOOKEEPER-131). The target of a leadership transfer is exempt until the transfer times out.
 */
final class VotesOnlyForReachablePeers extends PeerInvariant {

    private @Nullable PeerId vote;
    private @Nullable PeerId successor;

    VotesOnlyForReachablePeers(Situation situation) {
        super(situation, "election");
    }

    @Override
    void sends(Link to, Message message) {
        if (message instanceof Message.Notify notify) {
            vote = notify.vote();
        }
    }

    @Override
    void steps(FailoverStep.Kind kind, @Nullable PeerId other) {
        if (kind == FailoverStep.Kind.LOOKING) {
            successor = other;
        }
    }

    @Override
    void turns(Reason reason, @Nullable PeerId leader) {
        Link link = it.link(leader);
        if (reason == Reason.FOUND_LEADER && (link == null || !it.isTwoWay(link))) {
            throw broken("follows peer %s without being connected both ways", leader);
        }
    }

    @Override
    void stays() {
        // A peer announces its current vote only to listening peers.
        if (!it.term.elects
                || vote == null
                || vote.equals(it.self)
                || it.links.stream().noneMatch(link -> link.listens)) {
            return;
        }
        boolean awaited = vote.equals(successor) && !it.isPast(it.term.since, it.timings.handOver());
        Link link = it.link(vote);
        boolean isCandidate = link != null && it.isTwoWay(link) && link.latest != null && link.latest.candidate();
        if (!awaited && !isCandidate) {
            throw broken("still votes for peer %s, which is not a candidate or not connected both ways", vote);
        }
    }
}
