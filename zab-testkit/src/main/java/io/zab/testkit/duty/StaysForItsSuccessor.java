package io.zab.testkit.duty;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.protocol.Mark;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A closing peer stays for one heartbeat interval after its last leadership transfer, even one that preceded the close,
 * because the new leader may need its acks. A peer that leaves earlier must give a reason that is true.
 */
final class StaysForItsSuccessor extends PeerInvariant {
    /** The wait that {@code ZabNode.close()} guarantees. */
    private static final long WAITS_NANOS = 1_000_000_000;

    /**
     * When the shutdown was requested. All times here are clock times, because the caller of {@code close()} is
     * waiting.
     */
    private @Nullable Long requestedAt;

    private long ledAt;
    private boolean hasLed;
    /** Whether the peer has reached its time limit or has no quorum. */
    private boolean excused;

    StaysForItsSuccessor(Situation situation) {
        super(situation, "patience");
    }

    @Override
    void shutdownRequested() {
        if (requestedAt == null) {
            requestedAt = it.clock;
        }
    }

    @Override
    void turns(Reason reason, @Nullable PeerId leader) {
        // A voter change can return the leadership to a closing peer. As the only voter, it has no successor.
        boolean leadsAlone = it.term.established && it.voters().stream().allMatch(it.self::equals);
        if (reason == Reason.CLOSED && !excused && !leadsAlone) {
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
            if (requestedAt == null || it.clock - requestedAt < WAITS_NANOS) {
                throw broken("leaves on a timeout before one second has passed");
            }
            excused = true;
        } else if (mark == Mark.LEFT_WITHOUT_A_QUORUM) {
            if (surelyReachesAQuorum()) {
                throw broken("leaves for lack of a quorum, but is connected to %s", it.links);
            }
            excused = true;
        } else if (mark == Mark.LEFT_TO_A_SUCCESSOR) {
            leaves();
        }
    }

    private boolean surelyReachesAQuorum() {
        List<PeerId> others = it.links.stream()
                .filter(link -> it.log.surelyCounts(link.peer, link.process.storage()))
                .map(link -> link.peer)
                .toList();
        return it.term.role != Role.STOPPED
                && it.log.isFormed()
                && it.log.mayBeActive().stream()
                        .allMatch(each ->
                                it.isMajority(others.stream(), each.voters().keySet()));
    }

    private void leaves() {
        if (hasLed && it.clock - ledAt < it.timings.heartbeat().toNanos()) {
            throw broken("leaves %d us after transferring leadership", (it.clock - ledAt) / 1000);
        }
    }
}
