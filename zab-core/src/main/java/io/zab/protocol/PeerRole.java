package io.zab.protocol;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.PeerState;
import org.jspecify.annotations.Nullable;

/** What a peer is, as an object that owns only what means something in that role. An input in, the next role out. */
abstract class PeerRole {
    final PeerContext context;

    PeerRole(PeerContext context) {
        this.context = context;
    }

    abstract Role role();

    /** Whom it follows, itself if it leads. */
    abstract @Nullable PeerId leader();

    /** The epoch it follows or leads in; 0 if none is known yet. */
    abstract long epoch();

    /** What a notification says of it. */
    abstract PeerState state();

    /** How long the oldest operation of that peer's disk had been waiting when it last told this role; -1 if it does not. */
    long diskWaitNanosOf(PeerId peer) {
        return -1;
    }

    /** The role begins; the former one has ended. */
    abstract void enter();

    /** The role ends: its sessions are over before the next one begins. */
    void leave() {}

    abstract Transition on(PeerId from, Message message);

    Transition linkUp(PeerId peer) {
        return Transition.STAY;
    }

    abstract Transition linkDown(PeerId peer, String detail);

    /** From where on this log is still to be read for others; its end if nobody needs it. */
    Zxid lentFrom() {
        return context.history.last();
    }

    /** The log has moved: more is durable. */
    Transition stored() {
        return Transition.STAY;
    }

    /** All input that waited has been given. */
    abstract Transition endOfInput();

    /** Why it does not serve yet. */
    abstract String missing();

    final Transition drop(PeerId from, Message message, Dropped why) {
        context.effects.dropped(from, message, why);
        return Transition.STAY;
    }
}
