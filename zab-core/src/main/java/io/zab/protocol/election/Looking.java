package io.zab.protocol.election;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.message.Credentials;
import io.zab.message.Message;
import io.zab.message.PeerState;
import io.zab.message.Promise;
import io.zab.protocol.Dropped;
import io.zab.protocol.Mark;
import io.zab.protocol.history.Membership;
import io.zab.protocol.state.Links;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.state.PeerRole;
import io.zab.protocol.state.Transition;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The election role: fast leader election with two guards. The election affects only liveness; safety comes from the
 * accepted epochs of discovery.
 *
 * <ul>
 *   <li>Q-guard: a peer is a candidate only if it is connected both ways to a quorum, is a voting member according to
 *       its own log, and is neither backing off nor suspended.
 *   <li>R-guard: a peer votes only for a candidate that it is connected to both ways and that announces itself as
 *       looking and eligible. It does not adopt the votes of others; in a star topology, that could elect a peer that
 *       only the hub can reach.
 * </ul>
 *
 * <p>The vote table is the latest notification on each live link. No vote outlives its link, so there are no election
 * rounds. Only the candidate counts votes. The others follow it when it announces that it leads.
 */
public final class Looking extends PeerRole {
    private static final long REPEAT_FIRST_NANOS = 50_000_000;
    private static final long REPEAT_MAX_NANOS = 1_000_000_000;

    /** The content of the last notification, kept to detect changes. */
    private record Announced(@Nullable PeerId vote, boolean candidate, SortedSet<PeerId> heard) {}

    private boolean logSettled;
    private boolean candidate;
    private @Nullable PeerId vote;
    /** Every peer voted for in this election. This peer follows any of them that becomes leader. */
    private final TreeSet<PeerId> votedFor = new TreeSet<>();

    private @Nullable Announced announced;
    private long repeatAt;
    private long repeatEvery = REPEAT_FIRST_NANOS;
    /** When to stop waiting for a better vote; {@link Long#MAX_VALUE} while no quorum agrees. */
    private long finalAt = Long.MAX_VALUE;

    private @Nullable PeerId declaredLeader;
    /** The successor named by the previous leader, or null if there is none or it did not take over. */
    private @Nullable PeerId successor;

    private long successorUntil;
    private long since;

    /** How long the previous role's writes took to complete. */
    private long settleNanos;

    public Looking(PeerContext context) {
        super(context);
    }

    /**
     * Creates a role that waits for {@code successor}, named by the previous leader, instead of holding an election.
     */
    public static Looking awaitingSuccessor(PeerContext context, PeerId successor) {
        Looking looking = new Looking(context);
        looking.successor = successor;
        looking.votedFor.add(successor);
        return looking;
    }

    /** Test only: creates a role that leads, or follows {@code leader}, as soon as the log has no pending writes. */
    public static Looking declaring(PeerContext context, PeerId leader) {
        Looking looking = new Looking(context);
        looking.declaredLeader = leader;
        return looking;
    }

    @Override
    public Role role() {
        return Role.LOOKING;
    }

    @Override
    public @Nullable PeerId leader() {
        return null;
    }

    @Override
    public long epoch() {
        return 0;
    }

    @Override
    public PeerState state() {
        return PeerState.LOOKING;
    }

    @Override
    public @Nullable PeerId vote() {
        return vote;
    }

    @Override
    public boolean candidate() {
        return candidate;
    }

    @Override
    public void enter() {
        since = context.protocolNanos();
        successorUntil = context.protocolNanos() + context.transferWaiters.successorWaitNanos();
        context.reportStep(FailoverStep.Kind.LOOKING, successor, 0, context.history.last(), "");
        if (!context.history.settled()) {
            context.effects.mark(Mark.WAITED_FOR_LOG);
        }
        announce();
    }

    @Override
    public Transition on(PeerId from, Message message) {
        if (message instanceof Message.Notify notify) {
            learnCommit(notify);
            Transition next = maybeFollow(from, notify);
            if (next.stays()) {
                revote();
            }
            return next;
        }
        if (message instanceof Message.FollowerInfo info) {
            context.effects.mark(Mark.ASKED_WHILE_LOOKING);
            // The sender thinks that this peer still leads. Reject it in case the notification is not enough.
            context.send(
                    from,
                    new Message.Reject(
                            info.session(),
                            Message.Rejection.NOT_LEADING,
                            "peer " + context.self + " is looking",
                            context.promise()));
        }
        return drop(from, message, logSettled ? Dropped.NOT_IN_THIS_ROLE : Dropped.LOG_NOT_SETTLED);
    }

    @Override
    public Transition linkUp(PeerId peer) {
        repeatEvery = REPEAT_FIRST_NANOS;
        revote();
        return Transition.STAY;
    }

    @Override
    public Transition linkDown(PeerId peer, String detail) {
        revote();
        return Transition.STAY;
    }

    @Override
    public Transition endOfInput() {
        if (!logSettled) {
            // Wait for the previous role's writes: votes must describe the complete, durable history (rule G6).
            if (!context.history.settled()) {
                return Transition.STAY;
            }
            logSettled = true;
            settleNanos = context.protocolNanos() - since;
            context.reportStep(FailoverStep.Kind.LOG_SETTLED, null, 0, context.history.last(), "");
        }
        if (declaredLeader != null) {
            return declaredLeader.equals(context.self)
                    ? Transition.lead(Reason.DECLARED_BY_TEST, "")
                    : Transition.follow(declaredLeader, Reason.DECLARED_BY_TEST);
        }
        checkSuccessor();
        if (context.self.equals(successor) && mayLead()) {
            return Transition.lead(Reason.HANDED_OVER, "");
        }
        for (Links.Link link : context.links.listening()) {
            if (link.latest() != null) {
                learnCommit(link.latest());
                Transition next = maybeFollow(link.peer, link.latest());
                if (!next.stays()) {
                    return next;
                }
            }
        }
        revote();
        if (context.protocolNanos() - repeatAt >= 0) {
            announce();
        }
        return tally();
    }

    /**
     * Advances the commit point to a reported commit that this log contains (rule B8). This can commit a configuration
     * and so change the voting members.
     *
     * <p>Followers do not do this. Their leader may have been deposed long ago, and its truncation below the commit
     * point would stop the node. A commit learned while looking is sent to the next leader, which then rejects the
     * session instead (sync plan row 8).
     */
    private void learnCommit(Message.Notify notify) {
        if (logSettled
                && context.history.holds(notify.knownCommit())
                && context.history.learnCommit(notify.knownCommit().zxid())) {
            context.effects.mark(Mark.COMMIT_LEARNED_FROM_VOTE);
        }
    }

    /**
     * Follows a peer that announces that it leads. An established leader is always followed, because its log may hold a
     * newer configuration than this peer's.
     *
     * <p>A prospective leader is followed if this peer voted for it at any time in this election, since it may have
     * been elected by that vote and need this peer for its quorum. It is also followed once it has chosen an epoch,
     * since it may need a latecomer while its other followers spend minutes receiving a snapshot.
     */
    private Transition maybeFollow(PeerId from, Message.Notify notify) {
        Links.Link link = context.links.to(from);
        boolean prospective = notify.state() == PeerState.LEADING_PROSPECTIVE;
        if (prospective && !context.settings.listens()) {
            return Transition.STAY; // A dial-only peer accepts only established epochs (rule O2).
        }
        if (prospective && context.bootstrapGuard.abstains()) {
            return Transition.STAY;
        }
        boolean elected = votedFor.contains(from) || hasAcceptableEpoch(from, notify.epoch());
        boolean leads = notify.state() == PeerState.LEADING_ESTABLISHED
                || prospective && (elected || isLockedOutTooLong(notify.epoch()));
        if (!logSettled
                || !leads
                || link == null
                || !context.links.isConnectedBothWays(link, context.protocolNanos())
                || context.election.isSkipped(from, notify.epoch())) {
            return Transition.STAY;
        }
        if (prospective && !from.equals(vote)) {
            context.effects.mark(votedFor.contains(from) ? Mark.FOLLOWED_A_FORMER_VOTE : Mark.FOLLOWED_WITHOUT_A_VOTE);
        }
        return Transition.follow(from, Reason.FOUND_LEADER);
    }

    /** Whether the leader has chosen an epoch that this peer can accept. Choosing one shows that a quorum joined it. */
    private boolean hasAcceptableEpoch(PeerId leader, long epoch) {
        Promise own = context.promise();
        return epoch > own.epoch() || epoch != 0 && epoch == own.epoch() && leader.equals(own.leader());
    }

    /**
     * Whether to join a leader whose epoch this voter cannot accept, which makes the leader give that epoch up. It could
     * otherwise wait for another follower's stalled disk or long snapshot, although this peer would complete a quorum.
     */
    private boolean isLockedOutTooLong(long epoch) {
        // Another attempt takes three more fsyncs in a row, so a peer with a slow disk leaves this one that much time.
        long wait = context.settings.timings().discoveryTimeout().toNanos() + 3 * settleNanos;
        return epoch != 0 && context.isVoter() && context.protocolNanos() - since - settleNanos > wait;
    }

    /** Falls back to a normal election if the successor is unreachable or does not take over in time. */
    private void checkSuccessor() {
        boolean missed = successor != null
                && (context.protocolNanos() - successorUntil >= 0
                        || !successor.equals(context.self) && context.links.to(successor) == null);
        if (missed) {
            context.effects.mark(Mark.SUCCESSOR_MISSED);
            successor = null;
        }
    }

    // ---- the vote

    private void revote() {
        if (!logSettled || !context.settings.listens()) {
            return;
        }
        if (context.bootstrapGuard.abstains()) {
            candidate = false;
            vote = null;
            announceIfChanged();
            return;
        }
        if (successor != null) {
            vote = successor;
            announceIfChanged();
            return;
        }
        candidate = isCandidate();
        Credentials best = candidate ? context.credentials() : null;
        for (Links.Link link : context.links.listening()) {
            Credentials theirs = eligible(link);
            if (theirs != null && (best == null || theirs.compareTo(best) > 0)) {
                best = theirs;
            }
        }
        if (best != null && !best.peer().equals(vote)) {
            context.reportStep(FailoverStep.Kind.VOTED, best.peer(), 0, best.last(), "");
        }
        vote = best == null ? null : best.peer();
        if (vote != null) {
            votedFor.add(vote);
        }
        announceIfChanged();
    }

    private void announceIfChanged() {
        if (!new Announced(vote, candidate, context.links.recentlyHeard(context.protocolNanos())).equals(announced)) {
            repeatEvery = REPEAT_FIRST_NANOS;
            announce();
        }
    }

    /** The Q-guard. During bootstrap the quorum is all voters (rule B3). A learner is never a candidate (rule B5). */
    private boolean isCandidate() {
        return !context.election.isBackingOff() && !context.election.isSuspended() && mayLead();
    }

    private boolean mayLead() {
        Membership membership = context.membership();
        if (!context.isVoter() || isDiskStalled()) {
            return false;
        }
        if (context.bootstrapGuard.obstacle() != null) {
            return false;
        }
        if (context.soleVoterGuard.obstacle() != null) {
            return false;
        }
        TreeSet<PeerId> connected = new TreeSet<>();
        connected.add(context.self);
        for (Links.Link link : context.links.listening()) {
            if (context.links.isConnectedBothWays(link, context.protocolNanos())
                    && membership.countsInDiscovery(link.peer, link.storage)) {
                connected.add(link.peer);
            }
        }
        return membership.isQuorum(connected);
    }

    /**
     * Whether a read is stalled; no writes are pending at this point. A leader that stepped down for a stalled read
     * must not be re-elected just because it has the newest history.
     */
    private boolean isDiskStalled() {
        return context.diskStalledNanos()
                > context.settings.timings().diskStall().toNanos();
    }

    /** The R-guard. Returns the credentials of the peer on this link if it may be voted for, otherwise null. */
    private @Nullable Credentials eligible(Links.Link link) {
        Message.Notify latest = link.latest();
        return latest != null
                        && latest.state() == PeerState.LOOKING
                        && latest.candidate()
                        && context.links.isConnectedBothWays(link, context.protocolNanos())
                        && (context.membership().countsInDiscovery(link.peer, link.storage)
                                || mayHaveNewerConfiguration(latest))
                ? latest.own()
                : null;
    }

    /**
     * Whether the candidate's log is longer and so may hold a newer configuration that makes it a voting member.
     * Without the votes of peers that missed its promotion, it might never reach a quorum.
     */
    private boolean mayHaveNewerConfiguration(Message.Notify candidate) {
        return candidate.own().last().isAfter(context.history.durable());
    }

    private Transition tally() {
        if (!candidate || !context.self.equals(vote)) {
            finalAt = Long.MAX_VALUE;
            return Transition.STAY;
        }
        TreeSet<PeerId> supporters = new TreeSet<>();
        supporters.add(context.self);
        boolean unanimous = true;
        for (Links.Link link : context.links.listening()) {
            if (!context.membership().countsInDiscovery(link.peer, link.storage)) {
                continue;
            }
            if (link.latest() != null
                    && context.links.isConnectedBothWays(link, context.protocolNanos())
                    && link.latest().state() == PeerState.LOOKING
                    && context.self.equals(link.latest().vote())) {
                supporters.add(link.peer);
            } else {
                unanimous = false;
            }
        }
        if (!context.membership().isQuorum(supporters)) {
            finalAt = Long.MAX_VALUE;
            return Transition.STAY;
        }
        if (finalAt == Long.MAX_VALUE) {
            finalAt = context.protocolNanos()
                    + context.settings.timings().finalizeWait().toNanos();
        }
        if (!unanimous && context.protocolNanos() - finalAt < 0) {
            return Transition.STAY; // A better vote may still arrive.
        }
        if (!unanimous) {
            context.effects.mark(Mark.ELECTED_WITH_DISSENT);
        }
        context.reportStep(FailoverStep.Kind.ELECTED, null, 0, context.history.last(), "by " + supporters);
        return Transition.lead(Reason.ELECTED, "by " + supporters);
    }

    private void announce() {
        announced = new Announced(vote, candidate, context.links.recentlyHeard(context.protocolNanos()));
        repeatAt = context.protocolNanos() + repeatEvery;
        repeatEvery = Math.min(2 * repeatEvery, REPEAT_MAX_NANOS);
        context.notifier.sendToAll(this);
    }

    @Override
    public String notReadyReason() {
        return context.history.settled()
                ? ElectionDiagnostics.describe(context)
                : "waiting for the previous role's log writes to become durable";
    }
}
