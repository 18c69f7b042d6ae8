package io.zab.testkit.internal.invariant.peer;

import io.zab.message.Message;
import io.zab.message.PeerState;

/** An empty peer that is join-only or pinned neither votes nor is a candidate. */
final class JoinOnlyPeerAbstains extends PeerInvariant {
    JoinOnlyPeerAbstains(ProcessState situation) {
        super(situation, "B11.2");
    }

    @Override
    void onSend(Link to, Message message) {
        if (message instanceof Message.Notify notify
                && notify.state() == PeerState.LOOKING
                && (notify.vote() != null || notify.candidate())
                && state.mustAbstain()) {
            throw broken("takes part in an election, although it is empty and join-only");
        }
    }
}
