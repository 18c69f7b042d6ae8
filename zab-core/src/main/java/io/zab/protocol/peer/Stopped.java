package io.zab.protocol.peer;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.message.Message;
import io.zab.message.PeerState;
import io.zab.protocol.Dropped;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.state.PeerRole;
import io.zab.protocol.state.Transition;
import org.jspecify.annotations.Nullable;

/** The role of a peer that has not started or has stopped. It drops all messages. */
final class Stopped extends PeerRole {
    Stopped(PeerContext context) {
        super(context);
    }

    @Override
    public Role role() {
        return Role.STOPPED;
    }

    @Override
    public @Nullable PeerId leader() {
        return null;
    }

    @Override
    public long epoch() {
        return 0;
    }

    @Override
    public PeerState state() {
        return PeerState.LOOKING;
    }

    @Override
    public void enter() {
        context.settleAll();
    }

    @Override
    public Transition on(PeerId from, Message message) {
        return drop(from, message, Dropped.STOPPED);
    }

    @Override
    public Transition linkDown(PeerId peer, String detail) {
        return Transition.STAY;
    }

    @Override
    public Transition endOfInput() {
        return Transition.STAY;
    }

    @Override
    public String notReadyReason() {
        return "the node is stopped";
    }
}
