package io.zab.protocol.peer;

import io.zab.PeerId;
import io.zab.protocol.Mark;
import io.zab.protocol.leader.Leading;
import io.zab.protocol.state.ApplyHealth;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.state.PeerRole;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Lets a peer leave without disrupting the cluster. The peer first finishes its accepted requests. A leader then
 * transfers leadership and stays until the successor is established, plus one heartbeat interval, because the successor
 * may need its epoch acceptance and its acknowledgements.
 *
 * <p>The whole shutdown has a time limit and ends at once if no quorum is reachable. The limit uses the real clock, not
 * protocol time, because the caller that closes the node is waiting.
 */
final class GracefulShutdown {
    private static final long BOUND_NANOS = 1_000_000_000;

    private final PeerContext context;
    private boolean leaving;
    private long begun;
    /** The last epoch that this peer led, or 0 if it did not lead shortly before the shutdown. */
    private long ledEpoch;

    private long ledUntil;
    /** The peer that reports being established in a later epoch, and when this peer first saw that. */
    private @Nullable PeerId successor;

    private long successorSince;

    GracefulShutdown(PeerContext context) {
        this.context = context;
    }

    boolean hasBegun() {
        return leaving;
    }

    /** Starts the shutdown. Idempotent. */
    void begin() {
        if (leaving) {
            return;
        }
        leaving = true;
        begun = context.realNanos();
        if (begun - ledUntil >= BOUND_NANOS) {
            ledEpoch = 0;
        }
    }

    /**
     * Tracks leadership even before the shutdown: a successor also needs a peer that is closed just after a transfer.
     */
    void onRoleEnd(PeerRole role) {
        if (role instanceof Leading leading && leading.established()) {
            ledEpoch = leading.epoch();
            ledUntil = context.realNanos();
            successor = null; // Any earlier successor belongs to an earlier term.
        }
    }

    /** Returns whether the peer may stop now. Called once per full round, before the role checks its timeouts. */
    boolean advance(PeerRole role) {
        if (!leaving) {
            return false;
        }
        long passed = context.realNanos() - begun;
        if (passed >= BOUND_NANOS) {
            context.effects.mark(Mark.LEFT_WITHOUT_WAITING_ON);
            return true;
        }
        if (!context.quorumIsLinked()) {
            context.effects.mark(Mark.LEFT_WITHOUT_A_QUORUM);
            return true;
        }
        boolean leads = role instanceof Leading leading && leading.established();
        boolean unfinished = context.submissions.unsettled() > 0 || context.barriers.unanswered() > 0;
        // A hung state machine must not block the transfer, so a leader waits for only half the time limit.
        if (unfinished && (!leads || passed < BOUND_NANOS / 2)) {
            return false;
        }
        if (role instanceof Leading leading && leads) {
            // The successor may be closing too. It must not pass the leadership back while another voter can take it.
            context.applyHealth.avoidLeadership();
            if (ledEpoch != 0 && otherVotersAvoidLeadership()) {
                return true; // The leadership has returned, and would go round until the time limit.
            }
            leading.transferForShutdown();
            return context.isVoter() && context.membership().ids().size() == 1;
        }
        if (ledEpoch != 0 && trackSuccessor()) {
            context.effects.mark(Mark.LEFT_TO_A_SUCCESSOR);
            return true;
        }
        return ledEpoch == 0;
    }

    private boolean otherVotersAvoidLeadership() {
        return context.links.all().stream()
                .filter(link -> context.membership().newestVoters().contains(link.peer))
                .allMatch(link -> context.links.applyRank(link.peer) <= ApplyHealth.RECOVERED);
    }

    /**
     * Whether a successor has been established for one heartbeat interval. Its quorum may depend on this peer's
     * acknowledgements while the other followers are still being synchronised.
     */
    private boolean trackSuccessor() {
        PeerId established = context.links.establishedAfter(ledEpoch);
        if (!Objects.equals(established, successor)) {
            successor = established;
            successorSince = context.realNanos();
        }
        return established != null
                && context.realNanos() - successorSince
                        >= context.settings.timings().heartbeat().toNanos();
    }
}
