package io.zab.protocol.leader;

import io.zab.Reason;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.state.Transition;

/**
 * Ends the term of a leader that is no longer a voter (rule M5). It leads until the seal of its removal is committed,
 * because the remaining voters would otherwise need the old majority for an election. It then transfers leadership.
 */
final class LeaderRemoval {
    private static final String DETAIL = "this peer was removed from the voters";

    private final PeerContext context;
    private final LeaderTransfer transfer;
    private boolean leaving;
    private long leavingSince;

    LeaderRemoval(PeerContext context, LeaderTransfer transfer) {
        this.context = context;
        this.transfer = transfer;
    }

    /** Starts the transfer when it is due, and steps down if none succeeds in time. Called once per full round. */
    Transition advance() {
        if (context.isVoter()) {
            return Transition.STAY;
        }
        if (!leaving) {
            if (!context.history.isSealCommitted(context.history.newestConfiguration())) {
                return Transition.STAY;
            }
            leaving = true;
            leavingSince = context.protocolNanos();
        }
        if (context.protocolNanos() - leavingSince
                > context.settings.timings().followerTimeout().toNanos()) {
            return Transition.look(Reason.DOES_NOT_COUNT, DETAIL + ", and no voter was ready to take over");
        }
        transfer.beginToBestTarget(Reason.HANDED_OVER, DETAIL);
        return Transition.STAY;
    }
}
