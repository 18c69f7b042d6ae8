package io.zab.protocol;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.message.StoreOp;
import org.jspecify.annotations.Nullable;

/**
 * A role's response to an input: stay, or change to another role. {@link Peer} performs the change.
 *
 * @param role the next role, or null to stay
 * @param reason why the role changes; meaningless in {@link #STAY}
 * @param detail additional text for operators
 */
record Transition(@Nullable PeerRole role, Reason reason, String detail) {
    static final Transition STAY = new Transition(null, Reason.STARTUP, "");

    /** Returns to the election. */
    static Transition look(PeerContext context, Reason reason, String detail) {
        return new Transition(new Looking(context), reason, detail);
    }

    /** Waits for {@code successor}, which may be this peer, to take over without an election. */
    static Transition follow(PeerContext context, PeerId successor, Reason reason, String detail) {
        return new Transition(Looking.awaitingSuccessor(context, successor), reason, detail);
    }

    /** Marks this directory as rolled back, so that the next start quarantines it, and stops the peer (rule B9). */
    static Transition rolledBack(PeerContext context, String reason) {
        context.history.store(new StoreOp.Condemn(reason), context.protocolNanos);
        return new Transition(new Stopped(context), Reason.ROLLED_BACK, reason);
    }

    boolean stays() {
        return role == null;
    }
}
