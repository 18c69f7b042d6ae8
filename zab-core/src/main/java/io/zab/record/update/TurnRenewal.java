package io.zab.record.update;

import io.zab.record.state.Turns;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a node renews its turn. A command asks for a short turn, so that a dead node blocks the others only briefly. A live
 * node renews it until it has lasted as long as its next attempt needs.
 *
 * <p>The proposer's thread may be in a slow function, so one other thread calls {@link #isDue}.
 */
public final class TurnRenewal {
    /** The longest turn that a command asks for, beside its round trips, unless the driver's timer is too coarse for that. */
    static final long TURN_NANOS_MAX = 1_000_000_000;

    static final int RENEWALS_PER_TURN = 4;

    /** The lost command of one attempt. It is compared by identity. */
    private static final class Loss {
        final long neededNanos;

        Loss(long neededNanos) {
            this.neededNanos = neededNanos;
        }
    }

    private final int self;
    private volatile @Nullable Loss loss;

    // Confined to the caller of isDue.
    private @Nullable Loss timed;
    private long beganNanos;
    private long dueNanos;

    TurnRenewal(int self) {
        this.self = self;
    }

    /** Reports a loss whose command has asked for less than its next attempt needs. */
    void begin(long neededNanos) {
        loss = new Loss(neededNanos);
    }

    void end() {
        loss = null;
    }

    /** Returns whether a later call of {@link #isDue} can return true without a further loss. */
    public boolean isNeeded() {
        return loss != null;
    }

    /** Returns whether the node is to propose a {@linkplain io.zab.record.state.Patch#RENEWAL renewal} now. */
    @SuppressWarnings("ReferenceEquality")
    public boolean isDue(Turns turns, long now) {
        Loss current = loss;
        if (current == null || !turns.isFirst(self)) {
            return false;
        } else if (current != timed) {
            timed = current;
            beganNanos = now;
            dueNanos = now;
        }
        long turnNanos = turns.turnMillis() * 1_000_000L;
        if (now - dueNanos < 0 || now - beganNanos + turnNanos / 2 > current.neededNanos) {
            return false;
        }
        dueNanos = now + turnNanos / RENEWALS_PER_TURN;
        return true;
    }
}
