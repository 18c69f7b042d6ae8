package io.zab.testkit.duty;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.protocol.Mark;
import org.jspecify.annotations.Nullable;

/**
 * Who is closed stays for a heartbeat after it has last handed over, also if it had done so before: its successor may need its acknowledgements.
 * Whoever goes sooner says why, and that must be true.
 */
final class StaysForItsSuccessor extends PeerInvariant {
    /** What {@code ZabNode.close()} promises to wait. */
    private static final long WAITS_NANOS = 1_000_000_000;

    /** By the clock, as all times here, since whoever closes a node waits for it. */
    private @Nullable Long toldAt;

    private long ledAt;
    private boolean hasLed;
    /** It has waited as long as it may, or reaches no quorum. */
    private boolean excused;

    StaysForItsSuccessor(Situation situation) {
        super(situation, "patience");
    }

    @Override
    void toldToLeave() {
        if (toldAt == null) {
            toldAt = it.clock;
        }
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
        if (mark == Mark.LEFT_WITHOUT_WAITING_ON) {
            if (toldAt == null || it.clock - toldAt < WAITS_NANOS) {
                throw broken("leaves as if it had waited for a second");
            }
            excused = true;
        } else if (mark == Mark.LEFT_WITHOUT_A_QUORUM) {
            if (surelyReachesAQuorum()) {
                throw broken("leaves as if it reached no quorum, and is linked with %s", it.links);
            }
            excused = true;
        } else if (mark == Mark.LEFT_TO_A_SUCCESSOR) {
            leaves();
        }
    }

    private boolean surelyReachesAQuorum() {
        long others = it.links.stream()
                .filter(link -> it.log.surelyCounts(link.peer, link.process.storage()))
                .count();
        return it.term.role != Role.STOPPED && it.log.isFormed() && it.isMajority(1 + others);
    }

    private void leaves() {
        if (hasLed && it.clock - ledAt < it.timings.heartbeat().toNanos()) {
            throw broken("leaves %d us after it has handed over", (it.clock - ledAt) / 1000);
        }
    }
}
