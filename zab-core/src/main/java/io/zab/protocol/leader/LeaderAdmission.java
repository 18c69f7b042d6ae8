package io.zab.protocol.leader;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.message.Message;
import io.zab.message.Promise;
import io.zab.protocol.Mark;
import io.zab.protocol.state.Links;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.state.Transition;
import org.jspecify.annotations.Nullable;

/** Decides which peers a leader accepts as followers. */
final class LeaderAdmission {
    private final PeerContext context;
    private final Followers followers;
    private final LeaderRollbackCheck rollbackCheck;
    private final ObserverAdmission observers;

    LeaderAdmission(PeerContext context, Followers followers, LeaderRollbackCheck rollbackCheck) {
        this.context = context;
        this.followers = followers;
        this.rollbackCheck = rollbackCheck;
        observers = new ObserverAdmission(context, followers);
    }

    /**
     * Opens a session, rejects it with a reason, or makes the leader step down for a higher epoch.
     *
     * @param offered whether this leader has already offered its epoch to that directory
     */
    Transition admit(Links.Link link, Message.FollowerInfo info, long epoch, boolean established, boolean offered) {
        followers.end(link.peer);
        if (!link.listens && !established) {
            followers.refuse(link.peer, info.session(), Message.Rejection.NOT_LEADING, "the leader is not established");
            return Transition.STAY;
        }
        String foreign = invalidStateReason(link.peer, info);
        if (foreign != null) {
            followers.refuse(link.peer, info.session(), Message.Rejection.FOREIGN_HISTORY, foreign);
            return Transition.STAY;
        }
        String unwanted = established ? observers.refusal(link) : context.bootstrapGuard.otherListReason(link);
        if (unwanted != null) {
            followers.refuse(link.peer, info.session(), Message.Rejection.RETRY, unwanted);
            return Transition.STAY;
        }
        if (!link.listens) {
            observers.admitDialOnly(link, info, epoch);
            return Transition.STAY;
        }
        String forgotten = rollbackCheck.checkFollower(link, info);
        if (forgotten != null) {
            followers.refuse(link.peer, info.session(), Message.Rejection.ROLLED_BACK, forgotten);
            return Transition.STAY;
        }
        context.rollbackTracker.recordState(
                link.peer, link.storage, info.promise().epoch(), info.last());
        boolean lockedOut = epoch != 0
                && (info.promise().epoch() > epoch
                        || info.promise().epoch() == epoch
                                && !context.self.equals(info.promise().leader()));
        if (lockedOut || mayReuseEpoch(info, epoch, offered)) {
            return onLockedOut(link, info, epoch);
        }
        followers.open(link, info);
        return Transition.STAY;
    }

    /** Why the peer's reported state is implausible or belongs to another cluster, or null if it is acceptable. */
    private @Nullable String invalidStateReason(PeerId from, Message.FollowerInfo info) {
        if (info.promise().epoch() > context.promise().epoch() + PeerContext.PROMISE_GAP_MAX) {
            return "the accepted epoch " + info.promise() + " of peer " + from + " is implausibly far above "
                    + context.promise();
        }
        if (info.last().epoch() > info.promise().epoch()) {
            return "the log of peer " + from + " ends at " + info.last() + ", later than its accepted epoch "
                    + info.promise();
        }
        return followers.foreignClusterReason(from, info.formation());
    }

    /**
     * Whether the follower has records of the epoch that this leader is about to start, or accepted that epoch from
     * this peer without being offered it. An earlier process of this peer may then have led the epoch before its
     * directory was rolled back (rule B10).
     */
    private boolean mayReuseEpoch(Message.FollowerInfo info, long epoch, boolean offered) {
        boolean promisedBefore = !offered && info.promise().equals(new Promise(epoch, context.self));
        return context.history.last().epoch() < epoch && (info.last().epoch() == epoch || promisedBefore);
    }

    /**
     * Handles a peer that can never follow in this epoch. The leader yields to a higher epoch, a limited number of
     * times. It also does so for learners, which honour their accepted epoch too (rule B6) and would otherwise receive
     * nothing until the next failover.
     */
    private Transition onLockedOut(Links.Link link, Message.FollowerInfo info, long epoch) {
        context.election.recordAcceptedEpoch(info.promise().epoch());
        if (context.election.tryYieldTo(link.peer)) {
            context.effects.mark(Mark.LOCKED_OUT_VOTER);
            return Transition.look(
                    Reason.HIGHER_EPOCH_PROMISED,
                    "peer " + link.peer + " has accepted epoch " + info.promise() + " and has records up to "
                            + info.last() + "; this leader's epoch is " + epoch);
        }
        followers.refuse(
                link.peer,
                info.session(),
                Message.Rejection.EPOCH_TOO_OLD,
                "the leader's epoch " + epoch + " is too old for the follower's accepted epoch or log");
        return Transition.STAY;
    }
}
