package io.zab.testkit.internal.invariant.peer;

import io.zab.PeerId;
import io.zab.message.Message;
import java.util.List;

/**
 * A peer with a stalled disk read is not a candidate, and gives way if its healthy followers are a quorum (rule L8). A
 * peer that is restoring a snapshot lowers its priority.
 */
final class StalledPeerDoesNotLead extends PeerInvariant {

    private boolean isCandidate;
    private long mayLeadAt;

    StalledPeerDoesNotLead(ProcessState situation) {
        super(situation, "lead");
    }

    @Override
    void onSend(Link to, Message message) {
        if (message instanceof Message.Notify notify) {
            isCandidate = notify.candidate();
            if (state.restoring != null && notify.own().priority() >= state.settings.priority()) {
                throw broken("keeps its full priority while restoring the snapshot at %s", state.restoring);
            }
        }
    }

    @Override
    void afterRound() {
        if (state.reads == 0 || !state.isPast(state.readsWaitSince, state.timings.diskStall())) {
            mayLeadAt = state.now;
            return;
        }
        // Only a listening peer is notified of a withdrawn candidacy at once (rule O4).
        if (state.period.isElecting && isCandidate && state.links.stream().anyMatch(link -> link.listens)) {
            throw broken("is a candidate although a disk read is stalled");
        }
        if (!state.period.established || !healthyFollowersAreQuorum()) {
            mayLeadAt = state.now;
        } else if (state.isPast(mayLeadAt, state.timings.diskStall().multipliedBy(2))) {
            throw broken("keeps leading although a disk read is stalled");
        }
    }

    private boolean healthyFollowersAreQuorum() {
        List<PeerId> healthy = state.links.stream()
                .filter(link -> state.isTwoWay(link)
                        && link.session != null
                        && state.log.isCertainlyVoter(link.session)
                        && link.session.diskWaitMaxNanos
                                <= state.timings.diskStall().toNanos() / 2)
                .map(link -> link.peer)
                .toList();
        return !healthy.isEmpty()
                && state.log.mayBeActive().stream()
                        .allMatch(each -> 2
                                        * healthy.stream()
                                                .filter(each.voters()::containsKey)
                                                .count()
                                > each.voters().size());
    }
}
