package io.zab.protocol;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Zxid;
import io.zab.message.FormationId;
import io.zab.message.HistoryRange;
import io.zab.message.Message;
import io.zab.message.Place;
import io.zab.message.Promise;
import io.zab.message.StorageId;
import io.zab.message.SyncPlan;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The first duty of a prospective leader: a quorum's promise of a new epoch, which ends all older leaders, and the best history among those who
 * promised, which holds everything that may have been committed. If that is not this peer's own, it is adopted first.
 *
 * <p>Each condition is derived from a set when it is asked; there is no flag that could be another phase's (ZOOKEEPER-1192).
 */
final class Discovery {
    /**
     * What a peer said when it promised. It stays valid when its session ends, since the promise is durable; until the peer comes with another directory.
     *
     * @param session in which
     * @param ack what it said
     * @param unpromised the last one in which this directory had not promised the epoch when it came: what it showed then says what it had forgotten, in later ones it
     *     shows the promise (rule B9); if there is none, the first
     */
    record Acked(FollowerProgress session, Message.AckEpoch ack, FollowerProgress unpromised) {
        PeerId peer() {
            return session.peer;
        }

        Zxid last() {
            return ack.range().last();
        }
    }

    private final PeerContext context;
    private final LeaderSessions sessions;
    private final LeaderRollbackCheck rollbackCheck;
    private final LeaderCommitCheck commitCheck;
    private final TreeMap<PeerId, Acked> acked = new TreeMap<>();
    /** Who has promised, but with a history that cannot be beside this one, and why. */
    private final TreeMap<PeerId, String> refused = new TreeMap<>();
    /** Of each directory the last session in which the epoch was offered to it before it had promised that, else the first (rule B9). */
    private final TreeMap<StorageId, FollowerProgress> offered = new TreeMap<>();

    private long epoch;
    private long progressAt;
    private long judgedVersion;
    private @Nullable Adoption adoption;

    Discovery(PeerContext context, LeaderSessions sessions, LeaderRollbackCheck rollbackCheck) {
        this.context = context;
        this.sessions = sessions;
        this.rollbackCheck = rollbackCheck;
        commitCheck = new LeaderCommitCheck(context, sessions, rollbackCheck);
    }

    void begin() {
        progressAt = context.now;
        maybeChooseEpoch();
    }

    /** The chosen epoch; 0 before. */
    long epoch() {
        return epoch;
    }

    // ---- the epoch

    /** A follower has opened a session, before or after the epoch was chosen. */
    void onIntroduced(FollowerProgress session) {
        // A promise is that of a directory. Else this one would be asked for the history of the other,
        // and have this log cut to its own (rule B5).
        Acked earlier = acked.get(session.peer);
        if (earlier != null && !earlier.session.storage.equals(session.storage)) {
            acked.remove(session.peer);
            refused.remove(session.peer);
        }
        if (epoch == 0) {
            maybeChooseEpoch();
        } else {
            offer(session);
        }
    }

    private void maybeChooseEpoch() {
        TreeSet<PeerId> introduced = new TreeSet<>();
        long highest = Math.max(context.promise().epoch(), context.election.highestAcceptedEpoch());
        for (FollowerProgress session : sessions.all()) {
            // Whoever has records of an epoch, or has promised it to this peer, counting or not: it is not begun again
            // (rule B10).
            highest = Math.max(highest, session.shownEnd.epoch());
            boolean counts = sessions.countsInDiscovery(session);
            if (counts || context.self.equals(session.promise.leader())) {
                highest = Math.max(highest, session.promise.epoch());
            }
            if (counts) {
                introduced.add(session.peer);
            }
        }
        // Nobody leads the largest epoch, which marks a directory that has forgotten something (Sighting); that is for
        // an operator to see.
        if (!context.membership().isQuorum(introduced) || highest >= Zxid.MAX_EPOCH - 1) {
            return;
        }
        if (highest == context.election.highestAcceptedEpoch()
                && highest > context.promise().epoch()) {
            context.effects.mark(Mark.EPOCH_ABOVE_A_PROMISE_SEEN);
        }
        epoch = highest + 1;
        progressAt = context.now;
        context.step(FailoverStep.Kind.EPOCH_CHOSEN, null, epoch, context.history.last(), "");
        // The leader promises first; the gate keeps the offers back until that is durable (ZOOKEEPER-1291).
        context.savePromise(new Promise(epoch, context.self));
        context.sendOnceDurable(
                context.self,
                new Message.AckEpoch(
                        sessions.own().session, epoch, context.history.range(), context.history.committedPlace()));
        sessions.copy().forEach(this::offer);
    }

    /** Whether this leadership has offered its epoch to that directory. */
    boolean hasOffered(StorageId storage) {
        return offered.containsKey(storage);
    }

    private void offer(FollowerProgress session) {
        if (session == sessions.own() || session.epochOffered) {
            return;
        }
        if (session.promise.epoch() < epoch || !offered.containsKey(session.storage)) {
            offered.put(session.storage, session);
        }
        session.epochOffered = true;
        context.sendOnceDurable(session.peer, new Message.NewEpoch(session.session, epoch));
    }

    // ---- the history

    /** A promise; what its giver has seen of others may show that one of them, or this peer itself, does not count. */
    Transition onAckEpoch(FollowerProgress session, Message.AckEpoch ack) {
        FollowerProgress unpromised = offered.get(session.storage);
        Acked promise = new Acked(session, ack, unpromised == null ? session : unpromised);
        if (acked.put(session.peer, promise) == null) {
            progressAt = context.now;
        }
        if (session != sessions.own()) {
            context.rollbackTracker.recordState(
                    session.peer, session.storage, ack.epoch(), ack.range().last());
        }
        if (isEstablished()) {
            // It is not believed either: a majority that serves does not end for one that was away, and cannot follow.
            // Before, nobody has been answered, and its word may show that there is no majority.
            refuseIfItCannotFollow(promise);
        } else {
            refuseIfBegunTwice(promise);
        }
        learnCommits();
        return checkRollbacks();
    }

    /** Rule B10. */
    private void refuseIfBegunTwice(Acked each) {
        setRefusal(each, SyncPlan.whyBegunTwice(led().ends(), each.ack.range().ends()));
    }

    /** This is the history to begin with: whoever could not be brought to it does not count. Else an epoch would begin, and end at once, again and again. */
    private void refuseWhoCannotFollow() {
        acked.values().forEach(this::refuseIfItCannotFollow);
    }

    private void refuseIfItCannotFollow(Acked each) {
        SyncPlan plan = SyncPlan.between(led(), each.ack.range(), each.ack.commits(), epoch);
        setRefusal(each, plan instanceof SyncPlan.Impossible impossible ? impossible.why() : null);
    }

    private void setRefusal(Acked each, @Nullable String impossible) {
        if (impossible == null) {
            refused.remove(each.peer());
            return;
        }
        String why = sessions.contradictionReason(each.session, impossible);
        refused.put(each.peer(), why);
        if (sessions.has(each.session)) {
            sessions.end(each.session, Message.Rejection.FOREIGN_HISTORY, why);
        }
    }

    /** This history, closed by the epoch record. */
    private HistoryRange led() {
        HistoryRange range = context.history.range();
        return hasBegun()
                ? range
                : new HistoryRange(range.base(), range.ends().extendedTo(Zxid.of(epoch, 0), context.leadership));
    }

    private boolean hasBegun() {
        return context.history.last().epoch() == epoch;
    }

    /** A quorum holds the epoch record. */
    private boolean isEstablished() {
        return context.history.committed().epoch() == epoch;
    }

    /** Whose word is taken depends on who counts: a learner may have told something before its directory was bound (rule B7). */
    Transition checkRollbacksIfVotersChanged() {
        return context.history.membershipVersion() == judgedVersion ? Transition.STAY : checkRollbacks();
    }

    private Transition checkRollbacks() {
        judgedVersion = context.history.membershipVersion();
        Transition next = rollbackCheck.checkReports(notRefused(), epoch);
        return next.stays() ? checkAdoption() : next;
    }

    /** Whoever has promised, but for the refused: of two histories that cannot be one each goes its own way (rule B10). */
    private List<Acked> notRefused() {
        return acked.values().stream()
                .filter(each -> !refused.containsKey(each.peer()))
                .toList();
    }

    private boolean counts(Acked ack) {
        return sessions.countsInDiscovery(ack.session)
                && !rollbackCheck.isRolledBack(ack.session)
                && !refused.containsKey(ack.peer());
    }

    /**
     * Rule B8: what somebody knows to be committed, and this log holds, is; not so what is known of a history that cannot be one with this (rule B10). None is learnt while a history is
     * being adopted: the plan for that was made with what was known before, and to cut below what is known to be committed would stop this node.
     */
    private void learnCommits() {
        for (Acked each : notRefused()) {
            for (Place known : each.ack.commits()) {
                context.rollbackTracker.recordCommit(each.session.formation, known);
                if (adoption == null && context.history.holds(known) && context.history.learnCommit(known.zxid())) {
                    context.effects.mark(Mark.COMMIT_LEARNED_IN_DISCOVERY);
                }
            }
        }
    }

    /** Goes as far as it can. Once nothing is missing ({@link #isComplete()}), this peer's log is the initial history. */
    Transition advance() {
        if (adoption != null && adoption.isDone()) {
            // The configuration may be another one now: all conditions are asked anew (rule B5).
            adoption = null;
            acked.values().forEach(this::refuseIfBegunTwice);
            learnCommits();
            Transition next = checkRollbacks();
            if (!next.stays()) {
                return next;
            }
        }
        if (adoption != null) {
            return checkAdopted(adoption);
        }
        if (!isPromised()) {
            return Transition.STAY;
        }
        Acked better = better();
        if (better == null) {
            Transition next = commitCheck.check(context.formation(), context.history.range(), acked);
            if (next.stays() && !commitCheck.isMissing(context.formation(), context.history.range())) {
                refuseWhoCannotFollow();
            }
            return next;
        }
        FollowerProgress source = sessions.of(better.peer());
        if (source == null) {
            return Transition.look(
                    context, Reason.FOLLOWER_AHEAD, "peer " + better.peer() + " has a newer history but disconnected");
        }
        if (commitCheck.forbidsAdoption(source.formation, better.ack.range())) {
            return commitCheck.check(source.formation, better.ack.range(), acked);
        }
        adoption = new Adoption(context, source, better.ack.range(), epoch);
        return Transition.STAY;
    }

    /** Perhaps the word of a commit has come only now, and what it speaks of is about to be cut off: no time to await anybody. */
    private Transition checkAdopted(Adoption current) {
        if (!commitCheck.forbidsAdoption(current.source.formation, current.range)) {
            return Transition.STAY;
        }
        Acked best = better();
        if (best != null && best.last().isAfter(current.range.last())) {
            return Transition.look(
                    context, Reason.FOLLOWER_AHEAD, "peer " + best.peer() + " joined with a newer history");
        }
        return commitCheck.giveUp(current.source.formation, current.range, acked);
    }

    boolean isComplete() {
        return adoption == null
                && isPromised()
                && better() == null
                && !commitCheck.isMissing(context.formation(), context.history.range());
    }

    /** Whether a quorum, this peer included, has promised the epoch, and this peer's log is still. */
    private boolean isPromised() {
        if (epoch == 0 || !acked.containsKey(context.self) || !context.history.settled()) {
            return false;
        }
        TreeSet<PeerId> promisers = new TreeSet<>();
        for (Acked ack : acked.values()) {
            if (counts(ack)) {
                promisers.add(ack.peer());
            }
        }
        return context.membership().isQuorum(promisers);
    }

    /** Who holds a history that ranks above this peer's, the best of them; null if nobody who counts does. */
    private @Nullable Acked better() {
        Acked best = null;
        for (Acked ack : acked.values()) {
            Zxid toBeat = best == null ? context.history.last() : best.last();
            if (counts(ack) && ack.last().isAfter(toBeat)) {
                best = ack;
            }
        }
        return best;
    }

    /** Whether this session is the one whose history is being adopted. */
    boolean adoptsFrom(FollowerProgress session) {
        return adoption != null && adoption.source == session;
    }

    /** A part of the history that is being adopted. */
    Transition onAdopted(Message message) {
        Adoption current = adoption;
        String violation = current == null ? "history that was not requested" : current.on(message);
        progressAt = context.now;
        return violation == null
                ? Transition.STAY
                : Transition.look(
                        context, Reason.PROTOCOL_VIOLATION, "during history adoption a peer sent " + violation);
    }

    // ---- whether it can still succeed

    /** An adoption fails with its session. */
    Transition checkAdoption() {
        if (adoption == null || sessions.has(adoption.source)) {
            return Transition.STAY;
        }
        context.effects.mark(Mark.ADOPTION_SOURCE_LEFT);
        return Transition.look(
                context,
                Reason.FOLLOWER_AHEAD,
                "peer " + adoption.source.peer + " disconnected while its history was being adopted");
    }

    Transition checkTimeout() {
        if (context.now - progressAt
                <= context.election.scaledNanos(context.settings.timings().discoveryTimeout())) {
            return Transition.STAY;
        }
        context.election.recordTimeout();
        if (!refused.isEmpty() && !isPromised()) {
            context.election.suspend(refused.firstEntry().getValue(), commitCheck.heardOut(acked));
        }
        Acked better = better();
        FormationId formation = better == null ? context.formation() : better.session.formation;
        HistoryRange best = better == null ? context.history.range() : better.ack.range();
        if (adoption == null && isPromised() && commitCheck.isMissing(formation, best)) {
            return commitCheck.giveUp(formation, best, acked); // Whoever was awaited has not come.
        }
        context.effects.mark(Mark.DISCOVERY_TIMED_OUT);
        return Transition.look(context, Reason.DISCOVERY_TIMEOUT, awaited());
    }

    String missing() {
        return "elected leader, but " + awaited();
    }

    private String awaited() {
        if (adoption != null) {
            return "the newer history of peer " + adoption.source.peer + ", up to " + adoption.range.last()
                    + ", is still being transferred";
        }
        if (epoch == 0) {
            return "only " + sessions.peers() + " have joined; choosing an epoch needs a quorum of voting members";
        }
        TreeSet<PeerId> counting = new TreeSet<>();
        acked.values().stream().filter(this::counts).forEach(each -> counting.add(each.peer()));
        TreeSet<PeerId> silent = new TreeSet<>(sessions.peers());
        silent.removeAll(acked.keySet());
        return "epoch " + epoch + " has been accepted by " + counting
                + (silent.isEmpty() ? "" : "; " + silent + " have joined but not accepted it")
                + (context.history.settled() ? "" : "; this peer's log is still being written");
    }
}
