package io.zab.testkit.duty;

import io.zab.message.Message;

/**
 * A peer with a stalled disk read neither is a candidate nor keeps leading. A peer that is restoring a snapshot lowers
 * its priority.
 */
final class UnfitDoesNotLead extends PeerInvariant {

    private boolean isCandidate;

    UnfitDoesNotLead(Situation situation) {
        super(situation, "lead");
    }

    @Override
    void sends(Link to, Message message) {
        if (message instanceof Message.Notify notify) {
            isCandidate = notify.candidate();
            if (it.restoring != null && notify.own().priority() >= it.settings.priority()) {
                throw broken("keeps its full priority while restoring the snapshot at %s", it.restoring);
            }
        }
    }

    @Override
    void stays() {
        if (it.reads == 0 || !it.isPast(it.readsWaitSince, it.timings.diskStall())) {
            return;
        }
        // Only a listening peer is notified of a withdrawn candidacy at once (rule O4).
        if (it.term.elects && isCandidate && it.links.stream().anyMatch(link -> link.listens)) {
            throw broken("is a candidate although a disk read is stalled");
        }
        if (it.term.leads()
                && it.isPast(it.readsWaitSince, it.timings.diskStall().multipliedBy(ExtendsTimeouts.PATIENCE_MAX))) {
            throw broken("keeps leading although a disk read is stalled");
        }
    }
}
