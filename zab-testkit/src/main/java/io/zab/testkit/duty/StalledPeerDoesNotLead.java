package io.zab.testkit.duty;

import io.zab.message.Message;

/**
 * A peer with a stalled disk read neither is a candidate nor keeps leading. A peer that is restoring a snapshot lowers
 * its priority.
 */
final class StalledPeerDoesNotLead extends PeerInvariant {

    private boolean isCandidate;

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
            return;
        }
        // Only a listening peer is notified of a withdrawn candidacy at once (rule O4).
        if (state.period.isElecting && isCandidate && state.links.stream().anyMatch(link -> link.listens)) {
            throw broken("is a candidate although a disk read is stalled");
        }
        if (state.period.leads()
                && state.isPast(
                        state.readsWaitSince, state.timings.diskStall().multipliedBy(ExtendsTimeouts.MULTIPLIER_MAX))) {
            throw broken("keeps leading although a disk read is stalled");
        }
    }
}
