package io.zab.testkit.internal.invariant.peer;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.protocol.PeerStatus;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A peer that restores, or is not ready and has a long replay ahead, lowers its priority. As a leader, it starts a transfer if a
 * follower is healthy.
 */
final class CatchingUpPeerGivesWay extends PeerInvariant {
    private final Supplier<PeerStatus> status;
    private int announced;
    private long caughtUpAt;
    private long mayLeadAt;

    CatchingUpPeerGivesWay(ProcessState state, Supplier<PeerStatus> status) {
        super(state, "lead");
        this.status = status;
    }

    @Override
    void onSend(Link to, Message message) {
        if (message instanceof Message.Notify notify) {
            announced = notify.own().priority();
        }
    }

    @Override
    void onFailoverStep(FailoverStep.Kind kind, @Nullable PeerId other) {
        mayLeadAt = state.now; // The peer has changed its role, or a transfer has advanced or been abandoned.
        caughtUpAt = state.now;
    }

    @Override
    void afterRound() {
        if (!isCatchingUp()) {
            caughtUpAt = state.now;
            mayLeadAt = state.now;
            return;
        }
        // Only listening peers are notified at once (rule O4).
        boolean notifies = state.settings.listens() && state.links.stream().anyMatch(link -> link.listens);
        if (notifies && announced > Priorities.RECOVERED && state.isPast(caughtUpAt, state.timings.heartbeat())) {
            throw broken("keeps its full priority while it catches up");
        }
        Duration limit =
                state.timings.followerTimeout().plus(state.transferStepMax().multipliedBy(2));
        if (!state.hasHealthySuccessor()) {
            mayLeadAt = state.now;
        } else if (state.isPast(mayLeadAt, limit)) {
            throw broken("keeps leading while it catches up, although a follower is healthy");
        }
    }

    /** Counts a replay only if a single record takes too long, which needs no count of the records. */
    private boolean isCatchingUp() {
        if (state.restoring != null) {
            return true;
        }
        if (state.recordNanos.getAsLong() <= state.timings.followerTimeout().toNanos()) {
            return false;
        }
        PeerStatus now = status.get();
        return !now.ready() && now.applied().isBefore(now.last());
    }
}
