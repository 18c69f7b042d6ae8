package io.zab.testkit.internal.invariant.cluster;

import io.zab.message.Message;
import io.zab.testkit.internal.model.ModelPeer;

/** S31: a message from an earlier link or session is dropped without any other effect. */
final class StaleMessagesAreDropped extends Predicate {
    StaleMessagesAreDropped() {
        super("S31");
    }

    @Override
    public void staleMessage(ModelPeer peer, Message message, boolean reacted) {
        check(!reacted, "%s reacts to %s from an earlier link or session", peer, message);
    }
}
