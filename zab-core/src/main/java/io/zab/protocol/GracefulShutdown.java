package io.zab.protocol;

import io.zab.PeerId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How a peer leaves so that nobody is harmed: what it has taken is finished, then a leader hands over, and it stays until the next one is established,
 * which may need its promise, and a heartbeat more, since that may need its acknowledgements. All of it within a bound, and only while a quorum can be reached at all. On the clock, not in protocol time: whoever closes a
 * node waits for it.
 */
final class GracefulShutdown {
    private static final long BOUND_NANOS = 1_000_000_000;

    private final PeerContext context;
    private boolean leaving;
    private long begun;
    /** The epoch in which it has last led; 0 if it has not, or long before it began to leave. */
    private long ledEpoch;

    private long ledUntil;
    /** Who says that it is established in a later epoch, and since when this peer has seen that. */
    private @Nullable PeerId successor;

    private long successorSince;

    GracefulShutdown(PeerContext context) {
        this.context = context;
    }

    /** A second time changes nothing. */
    void begin() {
        if (leaving) {
            return;
        }
        leaving = true;
        begun = context.clock;
        if (begun - ledUntil >= BOUND_NANOS) {
            ledEpoch = 0;
        }
    }

    /** Also before it leaves: who hands over and is then closed is needed just as much. */
    void onRoleEnd(PeerRole role) {
        if (role instanceof Leading leading && leading.established()) {
            ledEpoch = leading.epoch();
            ledUntil = context.clock;
            successor = null; // An earlier one did not last: this term has another.
        }
    }

    /** Once a round, before the role is judged: whether this peer may go now. */
    boolean advance(PeerRole role) {
        if (!leaving) {
            return false;
        }
        long passed = context.clock - begun;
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
        // A state machine that hangs must not keep a leader from handing over. Whoever does not lead has nothing else
        // to do than to wait for it.
        if (unfinished && (!leads || passed < BOUND_NANOS / 2)) {
            return false;
        }
        if (role instanceof Leading leading && leads) {
            leading.makeWay();
            return context.settings.voters().size() == 1;
        }
        if (ledEpoch != 0 && trackSuccessor()) {
            context.effects.mark(Mark.LEFT_TO_A_SUCCESSOR);
            return true;
        }
        return ledEpoch == 0;
    }

    /**
     * The successor is established, and for a heartbeat since then this peer could acknowledge what it proposes: the quorum that established it may be
     * the two of them, while all others are still being synchronised.
     */
    private boolean trackSuccessor() {
        PeerId established = context.links.establishedAfter(ledEpoch);
        if (!Objects.equals(established, successor)) {
            successor = established;
            successorSince = context.clock;
        }
        return established != null
                && context.clock - successorSince
                        >= context.settings.timings().heartbeat().toNanos();
    }
}
