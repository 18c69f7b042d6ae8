package io.zab.protocol.leader;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Zxid;
import io.zab.message.FormationId;
import io.zab.message.HistoryRange;
import io.zab.message.PeerState;
import io.zab.message.Place;
import io.zab.protocol.state.Links;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.state.Transition;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Prevents an epoch from starting without a record that was reported as committed before the history was fixed (rules
 * B9, S21). A quorum is not enough: a rolled-back directory may have accepted a later epoch and look as if it had never
 * held the record.
 *
 * <p>The check runs before the epoch starts, and before an adoption that would truncate the local log, which may be the
 * last copy. If two histories both contain commits, the later one wins and {@link io.zab.message.SyncPlan} rejects
 * peers that hold the other.
 */
final class LeaderCommitCheck {
    private final PeerContext context;
    private final Followers followers;
    private final LeaderRollbackCheck rollbackCheck;

    LeaderCommitCheck(PeerContext context, Followers followers, LeaderRollbackCheck rollbackCheck) {
        this.context = context;
        this.followers = followers;
        this.rollbackCheck = rollbackCheck;
    }

    /** Whether that history lacks a record that is known to be committed in that cluster. */
    boolean isMissing(@Nullable FormationId clusterId, HistoryRange history) {
        return missingCommit(clusterId, history) != null;
    }

    /** The latest reported commit or the local commit point, if that history lacks it; otherwise null. */
    private @Nullable Place missingCommit(@Nullable FormationId clusterId, HistoryRange history) {
        Place own = context.history.committedPlace();
        return Stream.of(context.rollbackTracker.reportedCommit(clusterId), own)
                .filter(history::lacks)
                .findFirst()
                .orElse(null);
    }

    /** Whether adopting that history would truncate the local log although it lacks a committed record. */
    boolean forbidsAdoption(@Nullable FormationId clusterId, HistoryRange better) {
        return better.lacks(context.history.lastPlace()) && isMissing(clusterId, better);
    }

    /** Steps down if the newest history lacks a committed record, unless a connected peer may still supply it. */
    Transition check(@Nullable FormationId clusterId, HistoryRange best, Map<PeerId, Discovery.Acked> acked) {
        Place missing = missingCommit(clusterId, best);
        return missing == null
                        || context.links.listening().stream()
                                .anyMatch(each -> shouldWaitFor(each, missing, best, acked))
                ? Transition.STAY
                : stepDown(clusterId, best, acked);
    }

    /** Steps down because of the missing record, without waiting for other peers. */
    Transition stepDown(@Nullable FormationId clusterId, HistoryRange best, Map<PeerId, Discovery.Acked> acked) {
        Place missing = Objects.requireNonNull(missingCommit(clusterId, best));
        String reason = describe(missing, best, acked);
        // Connected peers that are not awaited would not have changed the result either.
        TreeSet<PeerId> unhelpful = respondedPeers(acked);
        for (Links.Link link : context.links.listening()) {
            if (reportedEnd(link) != null && !shouldWaitFor(link, missing, best, acked)) {
                unhelpful.add(link.peer);
            }
        }
        context.election.suspend(reason, unhelpful);
        return Transition.look(Reason.COMMIT_MISSING, reason);
    }

    /**
     * The connected peers whose current directory has accepted the epoch or had its history rejected. A peer with a
     * different directory is left out, because it may have a different history.
     */
    TreeSet<PeerId> respondedPeers(Map<PeerId, Discovery.Acked> acked) {
        TreeSet<PeerId> here = new TreeSet<>();
        for (Links.Link link : context.links.listening()) {
            Discovery.Acked promise = acked.get(link.peer);
            if (followers.isHistoryRejected(link)
                    || promise != null && promise.follower().storage.equals(link.storage)) {
                here.add(link.peer);
            }
        }
        return here;
    }

    /**
     * Whether to wait for this peer: it is a voting member that has not yet accepted the epoch, and its log is newer
     * than {@code best} and may hold the missing record. The discovery timeout bounds the wait.
     */
    private boolean shouldWaitFor(
            Links.Link link, Place missing, HistoryRange best, Map<PeerId, Discovery.Acked> acked) {
        FollowerProgress follower = followers.of(link.peer);
        boolean mayYetPromise = follower == null
                ? !respondedPeers(acked).contains(link.peer)
                        && !context.rollbackTracker.isRolledBack(link.peer, link.storage)
                : follower.ackEpoch == null && !rollbackCheck.isRolledBack(follower);
        Zxid shown = reportedEnd(link);
        return mayYetPromise
                && shown != null
                && !shown.isBefore(missing.zxid())
                && shown.isAfter(best.last())
                && context.membership().countsInDiscovery(link.peer, link.storage);
    }

    /**
     * The log end reported by a peer that has joined or is looking; otherwise null. Looking peers matter because one
     * that did not vote for this leader joins only after it hears of the epoch. The others have accepted it by then, so
     * without waiting every attempt would fail in the same way.
     */
    private @Nullable Zxid reportedEnd(Links.Link link) {
        FollowerProgress follower = followers.of(link.peer);
        if (follower != null) {
            return follower.reportedEnd;
        }
        return link.latest() != null && link.latest().state() == PeerState.LOOKING
                ? link.latest().own().last()
                : null;
    }

    private String describe(Place known, HistoryRange best, Map<PeerId, Discovery.Acked> acked) {
        TreeSet<PeerId> holders = new TreeSet<>();
        TreeSet<PeerId> others = new TreeSet<>();
        for (Discovery.Acked each : acked.values()) {
            // Use the current local history, because an adoption may have truncated the one in this peer's AckEpoch.
            HistoryRange range = each.peer().equals(context.self)
                    ? context.history.range()
                    : each.ack().range();
            if (!range.lacks(known)) {
                holders.add(each.peer());
            } else if (range.last().equals(best.last())) {
                others.add(each.peer());
            }
        }
        String what = known + " is known to be committed, but the newest history among the voting members that joined, "
                + "which ends at " + best.last()
                + ", lacks it. A data directory has lost acknowledged writes. Start the peers that are "
                + "down: one of them may have the missing records. Do not delete any data directory or "
                + "restore one from a copy. ";
        if (holders.isEmpty()) {
            return what + "If no peer has the record, stop all peers, back up their data directories and start them"
                    + " together: they will continue without it";
        }
        return best.last().isAfter(known.zxid())
                ? what + "Peers " + holders + " hold it, and peers " + others
                        + " have continued without it, so only one of the two histories can be kept. If no other "
                        + "peer joins, stop all peers, back up their data directories and compare them"
                : what + "Peers " + holders
                        + " hold it, but they are not voting members. If no other peer joins, stop all peers, back "
                        + "up their data directories and start only the other peers: they will continue without the"
                        + " record. Then move the directories of " + holders
                        + " to a safe place and start those peers with empty ones";
    }
}
