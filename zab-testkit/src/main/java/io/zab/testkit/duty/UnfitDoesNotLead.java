package io.zab.testkit.duty;

import io.zab.message.Message;

/**
 * Whoever has a disk that hangs in a read neither stands nor leads on, and whoever is being restored ranks below its equals.
 */
final class UnfitDoesNotLead extends PeerInvariant {

    private boolean stands;

    UnfitDoesNotLead(Situation situation) {
        super(situation, "lead");
    }

    @Override
    void sends(Link to, Message message) {
        if (message instanceof Message.Notify notify) {
            stands = notify.candidate();
            if (it.restoring != null && notify.own().priority() >= it.settings.priority()) {
                throw broken("ranks like any other while its application is given the snapshot at %s", it.restoring);
            }
        }
    }

    @Override
    void stays() {
        if (it.reads == 0 || !it.isPast(it.readsWaitSince, it.timings.diskStall())) {
            return;
        }
        if (it.term.elects && stands && !it.links.isEmpty()) {
            throw broken("stands, and its disk hangs in a read");
        }
        if (it.term.leads()
                && it.isPast(
                        it.readsWaitSince, it.timings.diskStall().multipliedBy(GivesOthersTheirTime.PATIENCE_MAX))) {
            throw broken("leads on, and its disk hangs in a read");
        }
    }
}
