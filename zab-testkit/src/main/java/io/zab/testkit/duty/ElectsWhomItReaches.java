package io.zab.testkit.duty;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.message.Message;
import org.jspecify.annotations.Nullable;

/**
 * A vote lasts only as long as its candidate stands and is in two-way touch, and nobody is followed on an old word (ZOOKEEPER-131).
 * A successor that was named has the vote without that, for the time of a hand-over.
 */
final class ElectsWhomItReaches extends PeerInvariant {

    private @Nullable PeerId vote;
    private @Nullable PeerId successor;

    ElectsWhomItReaches(Situation situation) {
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
            throw broken("follows peer %s, with which it is not in two-way touch", leader);
        }
    }

    @Override
    void stays() {
        // Without a link it has told nobody what its vote is now.
        if (!it.term.elects || it.links.isEmpty() || vote == null || vote.equals(it.self)) {
            return;
        }
        boolean awaited = vote.equals(successor) && !it.isPast(it.term.since, it.timings.handOver());
        Link link = it.link(vote);
        boolean stands = link != null && it.isTwoWay(link) && link.latest != null && link.latest.candidate();
        if (!awaited && !stands) {
            throw broken("still votes for peer %s, which does not stand, or is not in two-way touch", vote);
        }
    }
}
