package io.zab.protocol.leader;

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
import io.zab.protocol.Mark;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.state.Transition;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The first phase of a prospective leader. It gets a quorum to accept a new epoch, which fences all older leaders. It
 * then picks the newest history in that quorum, which contains every record that may have been committed, and adopts it
 * if it belongs to a follower.
 *
 * <p>Each condition is computed from a set on demand, so no flag can be confused with that of another phase
 * (ZOOKEEPER-1192).
 */
final class Discovery {
    /**
     * A peer's acceptance of the epoch. The acceptance is durable, so it outlives the session. It is discarded when the
     * peer joins with a different data directory.
     *
     * @param follower the sender of the acknowledgement
     * @param ack the acknowledgement
     * @param unpromised the last session that this directory opened before accepting the epoch, or its first session if
     *     there is none. Rollback checks use it, because later sessions report the new epoch, which hides a rollback
     *     (rule B9)
     */
    record Acked(FollowerProgress follower, Message.AckEpoch ack, FollowerProgress unpromised) {
        PeerId peer() {
            return follower.peer;
        }

        Zxid last() {
            return ack.range().last();
        }
    }

    private final PeerContext context;
    private final Followers followers;
    private final LeaderRollbackCheck rollbackCheck;
    private final LeaderCommitCheck commitCheck;
    private final TreeMap<PeerId, Acked> acked = new TreeMap<>();
    /** Peers that accepted the epoch but whose history conflicts with this one, with the reason. */
    private final TreeMap<PeerId, String> rejected = new TreeMap<>();
    /** For each directory, the session to use as {@link Acked#unpromised} (rule B9). */
    private final TreeMap<StorageId, FollowerProgress> offered = new TreeMap<>();

    private long epoch;
    private long progressAt;
    private long checkedVersion;
    private @Nullable Adoption adoption;

    Discovery(PeerContext context, Followers followers, LeaderRollbackCheck rollbackCheck) {
        this.context = context;
        this.followers = followers;
        this.rollbackCheck = rollbackCheck;
        commitCheck = new LeaderCommitCheck(context, followers, rollbackCheck);
    }

    void begin() {
        progressAt = context.protocolNanos();
        maybeChooseEpoch();
    }

    /** The chosen epoch, or 0 if none has been chosen yet. */
    long epoch() {
        return epoch;
    }

    // ---- the epoch

    /** Handles a new follower session, before or after the epoch is chosen. */
    void onIntroduced(FollowerProgress follower) {
        // An acceptance belongs to a directory. If it were kept, the leader could request the old directory's history
        // from the new one and truncate its own log to match (rule B5).
        Acked earlier = acked.get(follower.peer);
        if (earlier != null && !earlier.follower.storage.equals(follower.storage)) {
            acked.remove(follower.peer);
            rejected.remove(follower.peer);
        }
        if (epoch == 0) {
            maybeChooseEpoch();
        } else {
            offer(follower);
        }
    }

    /** Drops the acceptance of an observer that has left an established leader. */
    void forget(PeerId peer) {
        acked.remove(peer);
        rejected.remove(peer);
        offered.values().removeIf(follower -> follower.peer.equals(peer));
    }

    private void maybeChooseEpoch() {
        TreeSet<PeerId> introduced = new TreeSet<>();
        long highest = Math.max(context.promise().epoch(), context.election.highestAcceptedEpoch());
        for (FollowerProgress follower : followers.all()) {
            // Never reuse an epoch if any peer, even a learner, has records of it or accepted it from this peer (rule
            // B10).
            highest = Math.max(highest, follower.reportedEnd.epoch());
            boolean counts = followers.countsInDiscovery(follower);
            if (counts || context.self.equals(follower.promise.leader())) {
                highest = Math.max(highest, follower.promise.epoch());
            }
            if (counts) {
                introduced.add(follower.peer);
            }
        }
        // The largest epoch is reserved to mark rolled-back directories (see Sighting). Reaching it needs an operator.
        if (!context.membership().isQuorum(introduced) || highest >= Zxid.MAX_EPOCH - 1) {
            return;
        }
        if (highest == context.election.highestAcceptedEpoch()
                && highest > context.promise().epoch()) {
            context.effects.mark(Mark.EPOCH_ABOVE_A_PROMISE_SEEN);
        }
        epoch = highest + 1;
        progressAt = context.protocolNanos();
        context.reportStep(FailoverStep.Kind.EPOCH_CHOSEN, null, epoch, context.history.last(), "");
        // The leader accepts the epoch first. The durable gate holds the offers until that is on disk (ZOOKEEPER-1291).
        context.savePromise(new Promise(epoch, context.self));
        context.sendOnceDurable(
                context.self,
                new Message.AckEpoch(
                        followers.own().session, epoch, context.history.range(), context.history.committedPlace()));
        followers.copy().forEach(this::offer);
    }

    /** Whether this leader has offered its epoch to that directory. */
    boolean hasOffered(StorageId storage) {
        return offered.containsKey(storage);
    }

    private void offer(FollowerProgress follower) {
        if (follower == followers.own() || follower.epochOffered) {
            return;
        }
        if (follower.promise.epoch() < epoch || !offered.containsKey(follower.storage)) {
            offered.put(follower.storage, follower);
        }
        follower.epochOffered = true;
        context.sendOnceDurable(follower.peer, new Message.NewEpoch(follower.session, epoch));
    }

    // ---- the history

    /** Handles an epoch acceptance. Its observations may reveal that this peer or another one was rolled back. */
    Transition onAckEpoch(FollowerProgress follower, Message.AckEpoch ack) {
        FollowerProgress unpromised = offered.get(follower.storage);
        Acked promise = new Acked(follower, ack, unpromised == null ? follower : unpromised);
        if (acked.put(follower.peer, promise) == null) {
            progressAt = context.protocolNanos();
        }
        if (follower != followers.own()) {
            context.rollbackTracker.recordState(
                    follower.peer, follower.storage, ack.epoch(), ack.range().last());
        }
        if (isEstablished()) {
            // Also ignore the observations of a peer that cannot follow: they must not stop a majority that is serving.
            // Before establishment no client has been answered, so they are used and may show that there is no quorum.
            rejectIfUnableToFollow(promise);
        } else {
            rejectIfEpochReused(promise);
        }
        learnCommits();
        return checkRollbacks();
    }

    /** Rejects a peer whose history has records of a shared epoch from a different leader process (rule B10). */
    private void rejectIfEpochReused(Acked each) {
        setRejection(
                each,
                SyncPlan.whyBegunTwice(
                        rangeWithEpochRecord().ends(), each.ack.range().ends()));
    }

    /**
     * Excludes from the quorum all peers that cannot be synchronised to the chosen history. Otherwise the leader would
     * keep starting epochs that fail immediately.
     */
    private void rejectIncompatible() {
        acked.values().forEach(this::rejectIfUnableToFollow);
    }

    private void rejectIfUnableToFollow(Acked each) {
        SyncPlan plan = SyncPlan.between(rangeWithEpochRecord(), each.ack.range(), each.ack.commits(), epoch);
        setRejection(each, plan instanceof SyncPlan.Impossible impossible ? impossible.why() : null);
    }

    private void setRejection(Acked each, @Nullable String impossible) {
        if (impossible == null) {
            rejected.remove(each.peer());
            return;
        }
        String reason = followers.historyConflictReason(each.follower, impossible);
        rejected.put(each.peer(), reason);
        if (followers.has(each.follower)) {
            followers.end(each.follower, Message.Rejection.FOREIGN_HISTORY, reason);
        }
    }

    /** This peer's history including the new epoch record, even if that has not been appended yet. */
    private HistoryRange rangeWithEpochRecord() {
        HistoryRange range = context.history.range();
        return hasBegun()
                ? range
                : new HistoryRange(range.base(), range.ends().extendedTo(Zxid.of(epoch, 0), context.leadership));
    }

    private boolean hasBegun() {
        return context.history.last().epoch() == epoch;
    }

    /** Whether a quorum holds the epoch record. */
    private boolean isEstablished() {
        return context.history.committed().epoch() == epoch;
    }

    /**
     * Repeats the rollback checks after a membership change. Only reports from voting members are trusted, and a
     * learner may have sent its report before it was promoted (rule B7).
     */
    Transition checkRollbacksIfVotersChanged() {
        return context.history.membershipVersion() == checkedVersion ? Transition.STAY : checkRollbacks();
    }

    private Transition checkRollbacks() {
        checkedVersion = context.history.membershipVersion();
        Transition next = rollbackCheck.checkReports(notRejected(), epoch);
        return next.stays() ? checkAdoption() : next;
    }

    /** The acceptances of peers that were not rejected. Reports from a conflicting history are ignored (rule B10). */
    private List<Acked> notRejected() {
        return acked.values().stream()
                .filter(each -> !rejected.containsKey(each.peer()))
                .toList();
    }

    private boolean isVoter(Acked ack) {
        return followers.countsInDiscovery(ack.follower)
                && !rollbackCheck.isRolledBack(ack.follower)
                && !rejected.containsKey(ack.peer());
    }

    /**
     * Advances the commit point to reported commits that this log contains (rule B8), ignoring conflicting histories
     * (rule B10). The commit point does not move during an adoption: the sync plan was based on the old one, and
     * truncating below the commit point would stop this node.
     */
    private void learnCommits() {
        for (Acked each : notRejected()) {
            for (Place known : each.ack.commits()) {
                context.rollbackTracker.recordCommit(each.follower.clusterId, known);
                if (adoption == null && context.history.holds(known) && context.history.learnCommit(known.zxid())) {
                    context.effects.mark(Mark.COMMIT_LEARNED_IN_DISCOVERY);
                }
            }
        }
    }

    /** Makes as much progress as possible. Once {@link #isComplete()} holds, this peer's log is the initial history. */
    Transition advance() {
        if (adoption != null && adoption.isDone()) {
            // The adopted history may have a different configuration, so re-evaluate every condition (rule B5).
            adoption = null;
            acked.values().forEach(this::rejectIfEpochReused);
            learnCommits();
            Transition next = checkRollbacks();
            if (!next.stays()) {
                return next;
            }
        }
        if (adoption != null) {
            return checkAdopted(adoption);
        }
        if (!isEpochAccepted()) {
            return Transition.STAY;
        }
        Acked better = peerWithNewerHistory();
        if (better == null) {
            Transition next = commitCheck.check(context.clusterId(), context.history.range(), acked);
            if (next.stays() && !commitCheck.isMissing(context.clusterId(), context.history.range())) {
                rejectIncompatible();
            }
            return next;
        }
        FollowerProgress source = followers.of(better.peer());
        if (source == null) {
            return Transition.look(
                    Reason.FOLLOWER_AHEAD, "peer " + better.peer() + " has a newer history but disconnected");
        }
        if (commitCheck.forbidsAdoption(source.clusterId, better.ack.range())) {
            return commitCheck.check(source.clusterId, better.ack.range(), acked);
        }
        adoption = new Adoption(context, source, better.ack.range(), epoch);
        return Transition.STAY;
    }

    /**
     * Aborts the adoption if a late commit report shows that it would truncate a committed record. There is no time to
     * wait for other peers.
     */
    private Transition checkAdopted(Adoption current) {
        if (!commitCheck.forbidsAdoption(current.source.clusterId, current.range)) {
            return Transition.STAY;
        }
        Acked best = peerWithNewerHistory();
        if (best != null && best.last().isAfter(current.range.last())) {
            return Transition.look(Reason.FOLLOWER_AHEAD, "peer " + best.peer() + " joined with a newer history");
        }
        return commitCheck.stepDown(current.source.clusterId, current.range, acked);
    }

    boolean isComplete() {
        return adoption == null
                && isEpochAccepted()
                && peerWithNewerHistory() == null
                && !commitCheck.isMissing(context.clusterId(), context.history.range());
    }

    /** Whether a quorum including this peer has accepted the epoch and the local log has no pending writes. */
    private boolean isEpochAccepted() {
        if (epoch == 0 || !acked.containsKey(context.self) || !context.history.settled()) {
            return false;
        }
        TreeSet<PeerId> promisers = new TreeSet<>();
        for (Acked ack : acked.values()) {
            if (isVoter(ack)) {
                promisers.add(ack.peer());
            }
        }
        return context.membership().isQuorum(promisers);
    }

    /** The voting member with the newest history, or null if none is newer than this peer's. */
    private @Nullable Acked peerWithNewerHistory() {
        Acked best = null;
        for (Acked ack : acked.values()) {
            Zxid toBeat = best == null ? context.history.last() : best.last();
            if (isVoter(ack) && ack.last().isAfter(toBeat)) {
                best = ack;
            }
        }
        return best;
    }

    /** Whether this session is the source of the current adoption. */
    boolean adoptsFrom(FollowerProgress follower) {
        return adoption != null && adoption.source == follower;
    }

    /** Handles a message that carries part of the adopted history. */
    Transition onAdopted(Message message) {
        Adoption current = adoption;
        String violation = current == null ? "history that was not requested" : current.on(message);
        progressAt = context.protocolNanos();
        return violation == null
                ? Transition.STAY
                : Transition.look(Reason.PROTOCOL_VIOLATION, "during history adoption a peer sent " + violation);
    }

    // ---- failure checks

    /** Steps down if the session of the adoption source has ended. */
    Transition checkAdoption() {
        if (adoption == null || followers.has(adoption.source)) {
            return Transition.STAY;
        }
        context.effects.mark(Mark.ADOPTION_SOURCE_LEFT);
        return Transition.look(
                Reason.FOLLOWER_AHEAD,
                "peer " + adoption.source.peer + " disconnected while its history was being adopted");
    }

    /** Restarts the timeout if discovery waits for a write of this peer. */
    void awaitDiskOf(FollowerProgress follower) {
        if (follower == followers.own() || follower.ackEpoch == null && adoption == null && !isEpochAccepted()) {
            progressAt = context.protocolNanos();
        }
    }

    Transition checkTimeout() {
        if (context.protocolNanos() - progressAt
                <= context.election.scaledNanos(context.settings.timings().discoveryTimeout())) {
            return Transition.STAY;
        }
        context.election.recordTimeout();
        if (!rejected.isEmpty() && !isEpochAccepted()) {
            context.election.suspend(rejected.firstEntry().getValue(), commitCheck.respondedPeers(acked));
        }
        Acked better = peerWithNewerHistory();
        FormationId clusterId = better == null ? context.clusterId() : better.follower.clusterId;
        HistoryRange best = better == null ? context.history.range() : better.ack.range();
        if (adoption == null && isEpochAccepted() && commitCheck.isMissing(clusterId, best)) {
            return commitCheck.stepDown(clusterId, best, acked); // The awaited peer did not join in time.
        }
        context.effects.mark(Mark.DISCOVERY_TIMED_OUT);
        return Transition.look(Reason.DISCOVERY_TIMEOUT, describeWait());
    }

    String notReadyReason() {
        return "elected leader, but " + describeWait();
    }

    private String describeWait() {
        if (adoption != null) {
            return "the newer history of peer " + adoption.source.peer + ", up to " + adoption.range.last()
                    + ", is still being transferred" + adoption.describeProgress();
        }
        if (epoch == 0) {
            return "only " + followers.peers() + " have joined; choosing an epoch needs a quorum of voting members";
        }
        TreeSet<PeerId> counting = new TreeSet<>();
        acked.values().stream().filter(this::isVoter).forEach(each -> counting.add(each.peer()));
        TreeSet<PeerId> silent = new TreeSet<>(followers.peers());
        silent.removeAll(acked.keySet());
        return "epoch " + epoch + " has been accepted by " + counting
                + (silent.isEmpty() ? "" : "; " + silent + " have joined but not accepted it")
                + (context.history.settled() ? "" : "; this peer's log is still being written");
    }
}
