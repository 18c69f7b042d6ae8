package io.zab.record.update;

import io.zab.record.state.Turns;

/** Decides how long a node that has lost waits for those ahead of it. Only a command can end the turn of a dead node. */
final class TurnWait {
    /** The leader's clock can lag behind this one, so a node tries again after this share of the turn. */
    private static final int RETRIES_PER_TURN = 4;

    private final int self;
    private boolean waiting;
    private long turnStartMillis;
    private long untilNanos;

    TurnWait(int self) {
        this.self = self;
    }

    /** Returns the time to wait unless the state changes, or 0 if the node may try now. */
    long remainingNanos(Turns turns, long now) {
        if (!turns.mustWait(self)) {
            waiting = false;
            return 0;
        }
        long turnNanos = turns.turnMillis() * 1_000_000L;
        if (!waiting || turns.startMillis() != turnStartMillis) {
            waiting = true;
            turnStartMillis = turns.startMillis();
            untilNanos = now + turnNanos;
        } else if (now - untilNanos >= 0) {
            untilNanos = now + turnNanos / RETRIES_PER_TURN;
            return 0;
        }
        return untilNanos - now;
    }
}
