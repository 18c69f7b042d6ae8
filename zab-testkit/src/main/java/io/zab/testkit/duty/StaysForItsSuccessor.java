package io.zab.testkit.duty;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.protocol.Mark;
import org.jspecify.annotations.Nullable;

/**
 * Who is closed stays for a heartbeat after it has last handed over, also if it had done so before: its successor may need its acknowledgements.
 */
final class StaysForItsSuccessor extends Duty {

    /** By the clock, since whoever closes a node waits for it. */
    private long ledAt;

    private boolean hasLed;
    /** It has waited as long as it may, or reaches no quorum. */
    private boolean excused;

    StaysForItsSuccessor(Situation situation) {
        super(situation, "patience");
    }

    @Override
    void turns(Reason reason, @Nullable PeerId leader) {
        if (reason == Reason.CLOSED && !excused) {
            leaves();
        }
        if (it.term.established && it.term.handsOver) {
            hasLed = true;
            ledAt = it.clock;
        }
    }

    @Override
    void marks(Mark mark) {
        excused |= mark == Mark.LEFT_WITHOUT_WAITING_ON || mark == Mark.LEFT_WITHOUT_A_QUORUM;
        if (mark == Mark.LEFT_TO_A_SUCCESSOR) {
            leaves();
        }
    }

    private void leaves() {
        if (hasLed && it.clock - ledAt < it.timings.heartbeat().toNanos()) {
            throw broken("leaves %d us after it has handed over", (it.clock - ledAt) / 1000);
        }
    }
}
