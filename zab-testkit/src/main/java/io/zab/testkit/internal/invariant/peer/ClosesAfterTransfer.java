package io.zab.testkit.internal.invariant.peer;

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
final class ClosesAfterTransfer extends PeerInvariant {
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
    private boolean mayClose;

    ClosesAfterTransfer(ProcessState situation) {
        super(situation, "timeouts");
    }

    @Override
    void shutdownRequested() {
        if (requestedAt == null) {
            requestedAt = state.clock;
        }
    }

    @Override
    void onRoleEnd(Reason reason, @Nullable PeerId leader) {
        // If the leadership has returned to a closing peer, its earlier successor no longer needs it.
        if (reason == Reason.CLOSED && !mayClose && !state.period.established) {
            checkClose();
        }
        if (state.period.established && state.period.isTransferring) {
            hasLed = true;
            ledAt = state.clock;
        }
    }

    @Override
    void onMark(Mark mark) {
        switch (mark) {
            case LEFT_WITHOUT_WAITING_ON -> {
                if (requestedAt == null || state.clock - requestedAt < WAITS_NANOS) {
                    throw broken("leaves on a timeout before one second has passed");
                }
                mayClose = true;
            }
            case LEFT_WITHOUT_A_QUORUM -> {
                if (surelyReachesAQuorum()) {
                    throw broken("leaves for lack of a quorum, but is connected to %s", state.links);
                }
                mayClose = true;
            }
            case LEFT_TO_A_SUCCESSOR -> checkClose();
            default -> {}
        }
    }

    private boolean surelyReachesAQuorum() {
        List<PeerId> others = state.links.stream()
                .filter(link -> state.log.isCertainlyVoter(link.peer, link.process.storage()))
                .map(link -> link.peer)
                .toList();
        return state.period.role != Role.STOPPED
                && state.log.isBootstrapped()
                && state.log.mayBeActive().stream()
                        .allMatch(each ->
                                state.isMajority(others.stream(), each.voters().keySet()));
    }

    private void checkClose() {
        if (hasLed && state.clock - ledAt < state.timings.heartbeat().toNanos()) {
            throw broken("leaves %d us after transferring leadership", (state.clock - ledAt) / 1000);
        }
    }
}
