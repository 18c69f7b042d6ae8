package io.zab.protocol;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.message.Message;
import io.zab.message.Promise;
import org.jspecify.annotations.Nullable;

/** Whom a leader takes as a follower. */
final class LeaderAdmission {
    private final PeerContext context;
    private final LeaderSessions sessions;
    private final LeaderRollbackCheck rollbackCheck;

    LeaderAdmission(PeerContext context, LeaderSessions sessions, LeaderRollbackCheck rollbackCheck) {
        this.context = context;
        this.sessions = sessions;
        this.rollbackCheck = rollbackCheck;
    }

    /**
     * Opens a session, or refuses it with a reason; or the leader makes way.
     *
     * @param offered whether this leadership has offered its epoch to that directory
     */
    Transition admit(Links.Link link, Message.FollowerInfo info, long epoch, boolean offered) {
        sessions.end(link.peer);
        String foreign = foreignClusterReason(link.peer, info);
        if (foreign != null) {
            sessions.refuse(link.peer, info.session(), Message.Rejection.FOREIGN_HISTORY, foreign);
            return Transition.STAY;
        }
        String forgotten = rollbackCheck.checkFollower(link, info);
        if (forgotten != null) {
            sessions.refuse(link.peer, info.session(), Message.Rejection.ROLLED_BACK, forgotten);
            return Transition.STAY;
        }
        context.rollbackTracker.recordState(
                link.peer, link.storage, info.promise().epoch(), info.last());
        boolean lockedOut = epoch != 0
                && (info.promise().epoch() > epoch
                        || info.promise().epoch() == epoch
                                && !context.self.equals(info.promise().leader()));
        if (lockedOut || isLedBefore(info, epoch, offered)) {
            return onLockedOut(link, info, epoch);
        }
        sessions.open(link, info);
        return Transition.STAY;
    }

    /** Why this peer may not have a session, null if it may. */
    private @Nullable String foreignClusterReason(PeerId from, Message.FollowerInfo info) {
        if (info.promise().epoch() > context.promise().epoch() + PeerContext.PROMISE_GAP_MAX) {
            return "the accepted epoch " + info.promise() + " of peer " + from + " is implausibly far above "
                    + context.promise();
        }
        if (info.last().epoch() > info.promise().epoch()) {
            return "the log of peer " + from + " ends at " + info.last() + ", later than its accepted epoch "
                    + info.promise();
        }
        return sessions.foreignClusterReason(from, info.formation());
    }

    /**
     * Whether it has records of the epoch that this peer has yet to begin, or has promised it to this peer, which has not asked for that: an earlier process of this peer may have led it, and its
     * directory has forgotten that (rule B10).
     */
    private boolean isLedBefore(Message.FollowerInfo info, long epoch, boolean offered) {
        boolean promisedBefore = !offered && info.promise().equals(new Promise(epoch, context.self));
        return context.history.last().epoch() < epoch && (info.last().epoch() == epoch || promisedBefore);
    }

    /**
     * It has promised more than this epoch and could never follow: this leader makes way for a higher one, but not for ever. One that does not count
     * keeps its promises, too (rule B6), and would otherwise learn nothing until the next failover.
     */
    private Transition onLockedOut(Links.Link link, Message.FollowerInfo info, long epoch) {
        context.election.recordAcceptedEpoch(info.promise().epoch());
        if (context.election.tryYieldTo(link.peer)) {
            context.effects.mark(Mark.LOCKED_OUT_VOTER);
            return Transition.look(
                    context,
                    Reason.HIGHER_EPOCH_PROMISED,
                    "peer " + link.peer + " has accepted epoch " + info.promise() + " and has records up to "
                            + info.last() + "; this leader's epoch is " + epoch);
        }
        sessions.refuse(
                link.peer,
                info.session(),
                Message.Rejection.EPOCH_TOO_OLD,
                "the leader's epoch " + epoch + " is too old for the follower's accepted epoch or log");
        return Transition.STAY;
    }
}
