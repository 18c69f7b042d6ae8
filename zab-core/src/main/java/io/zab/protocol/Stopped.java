package io.zab.protocol;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.message.Message;
import io.zab.message.PeerState;
import org.jspecify.annotations.Nullable;

/** The role of a peer that has not started or has stopped. It drops all messages. */
final class Stopped extends PeerRole {
    Stopped(PeerContext context) {
        super(context);
    }

    @Override
    Role role() {
        return Role.STOPPED;
    }

    @Override
    @Nullable
    PeerId leader() {
        return null;
    }

    @Override
    long epoch() {
        return 0;
    }

    @Override
    PeerState state() {
        return PeerState.LOOKING;
    }

    @Override
    void enter() {
        context.settleAll();
    }

    @Override
    Transition on(PeerId from, Message message) {
        return drop(from, message, Dropped.STOPPED);
    }

    @Override
    Transition linkDown(PeerId peer, String detail) {
        return Transition.STAY;
    }

    @Override
    Transition endOfInput() {
        return Transition.STAY;
    }

    @Override
    String notReadyReason() {
        return "the node is stopped";
    }
}
