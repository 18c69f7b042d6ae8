package io.zab.protocol.state;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.message.StoreOp;
import org.jspecify.annotations.Nullable;

/**
 * A role's response to an input: stay, or change to another role. It only names that role, and {@code Peer} creates it, so
 * the roles do not depend on each other.
 *
 * @param role the next role, or null to stay
 * @param leader the leader to follow, or the successor to wait for while looking; otherwise null
 * @param reason why the role changes; meaningless in {@link #STAY}
 * @param detail additional text for operators
 */
public record Transition(@Nullable Role role, @Nullable PeerId leader, Reason reason, String detail) {
    public static final Transition STAY = new Transition(null, null, Reason.STARTUP, "");

    /** Returns to the election. */
    public static Transition look(Reason reason, String detail) {
        return new Transition(Role.LOOKING, null, reason, detail);
    }

    /** Waits for {@code successor}, which may be this peer, to take over without an election. */
    public static Transition awaitSuccessor(PeerId successor, Reason reason, String detail) {
        return new Transition(Role.LOOKING, successor, reason, detail);
    }

    /** Makes this peer the leader. With {@code HANDED_OVER}, it leads as the successor in a leadership transfer. */
    public static Transition lead(Reason reason, String detail) {
        return new Transition(Role.LEADING, null, reason, detail);
    }

    public static Transition follow(PeerId leader, Reason reason) {
        return new Transition(Role.FOLLOWING, leader, reason, "");
    }

    /** Marks this directory as rolled back, so that the next start quarantines it, and stops the peer (rule B9). */
    public static Transition rolledBack(PeerContext context, String reason) {
        context.history.store(new StoreOp.Condemn(reason), context.protocolNanos());
        return new Transition(Role.STOPPED, null, Reason.ROLLED_BACK, reason);
    }

    public boolean stays() {
        return role == null;
    }
}
