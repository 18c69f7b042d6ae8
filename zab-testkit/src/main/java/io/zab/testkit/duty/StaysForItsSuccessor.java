package io.zab.testkit.duty;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.protocol.Mark;
import org.jspecify.annotations.Nullable;

/**
 * A leader that is being closed stays for a heartbeat after it has last led: its successor may need its acknowledgements.
 */
final class StaysForItsSuccessor extends Duty {

    /** By the clock, since whoever closes a node waits for it. */
    private long ledAt;

    private boolean hasLed;

    StaysForItsSuccessor(Situation situation) {
        super(situation, "patience");
    }

    @Override
    void turns(Reason reason, @Nullable PeerId leader) {
        if (it.term.established && it.term.handsOver) {
            hasLed = true;
            ledAt = it.clock;
        }
    }

    @Override
    void marks(Mark mark) {
        if (mark == Mark.LEFT_TO_A_SUCCESSOR
                && hasLed
                && it.clock - ledAt < it.timings.heartbeat().toNanos()) {
            throw broken("leaves %d us after it has handed over", (it.clock - ledAt) / 1000);
        }
    }
}
