package io.zab.testkit.internal.invariant.peer;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.message.Message;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A peer votes only for a current candidate that it is connected to both ways, and follows no leader on outdated
 * information (ZOOKEEPER-131). The target of a leadership transfer is exempt until the transfer times out.
 */
final class VotesOnlyForReachablePeers extends PeerInvariant {

    private @Nullable PeerId vote;
    private @Nullable PeerId successor;

    /** Only a peer that has handed over may wait longer for its successor, as the links require. */
    private boolean hasHandedOver;

    VotesOnlyForReachablePeers(ProcessState situation) {
        super(situation, "election");
    }

    @Override
    void onSend(Link to, Message message) {
        if (message instanceof Message.Notify notify) {
            vote = notify.vote();
        }
    }

    @Override
    void onFailoverStep(FailoverStep.Kind kind, @Nullable PeerId other) {
        hasHandedOver |= kind == FailoverStep.Kind.HANDED_OVER;
        if (kind == FailoverStep.Kind.LOOKING) {
            successor = other;
        }
    }

    @Override
    void onRoleEnd(Reason reason, @Nullable PeerId leader) {
        Link link = state.link(leader);
        if (reason == Reason.FOUND_LEADER && (link == null || !state.isTwoWay(link))) {
            throw broken("follows peer %s without being connected both ways", leader);
        }
    }

    @Override
    void afterRound() {
        // A peer announces its current vote only to listening peers.
        if (!state.period.isElecting
                || vote == null
                || vote.equals(state.self)
                || state.links.stream().noneMatch(link -> link.listens)) {
            return;
        }
        Duration wait = hasHandedOver ? state.slowTransferStep() : state.timings.handOver();
        boolean awaited = vote.equals(successor) && !state.isPast(state.period.since, wait);
        Link link = state.link(vote);
        boolean isCandidate = link != null && state.isTwoWay(link) && link.latest != null && link.latest.candidate();
        if (!awaited && !isCandidate) {
            throw broken("still votes for peer %s, which is not a candidate or not connected both ways", vote);
        }
    }
}
