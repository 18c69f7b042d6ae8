package io.zab.protocol.leader;

import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.Sighting;
import io.zab.message.StorageId;
import io.zab.protocol.Mark;
import io.zab.protocol.state.Links;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.state.RollbackTracker;
import io.zab.protocol.state.Transition;
import java.util.Collection;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Detects rolled-back data directories (rule B9). A directory is rolled back if it was restored from a copy or its disk
 * lost fsynced data. It has then lost accepted epochs or acknowledged records that other peers rely on, so it must be
 * excluded from quorums.
 *
 * <ul>
 *   <li>When a link comes up, each peer reports the state that its process found at startup. If that is less than the
 *       other process has observed, the other process records the rollback and reports it to that peer and to others.
 *   <li>A peer that receives {@code Forgotten} stops, in any role, unless it has served since it started (see
 *       {@code Peer}).
 *   <li>{@code FollowerInfo} carries the follower's accepted epoch and log end. The leader rejects the follower if they
 *       are less than it has observed.
 *   <li>{@code AckEpoch} carries the sender's observations. If one exceeds what another follower reported, the leader
 *       ends that follower's session and ignores its acceptance. If one exceeds the leader's own state, the leader
 *       stops.
 * </ul>
 *
 * <p>Accepting a new epoch can hide a rollback. The checks therefore use the state from the start of a process or
 * session, and detected rollbacks are remembered.
 */
public final class LeaderRollbackCheck {
    private final PeerContext context;
    private final Followers followers;

    /**
     * Reported observations from before this leader's epoch. {@link RollbackTracker} keeps only the highest observation
     * per directory, which may be the acceptance of this epoch and hide the earlier ones.
     */
    private final TreeMap<StorageId, Sighting> reportedBeforeEpoch = new TreeMap<>();

    LeaderRollbackCheck(PeerContext context, Followers followers) {
        this.context = context;
        this.followers = followers;
    }

    /** Describes the rollback of this follower's directory, or returns null if none is known. */
    @Nullable
    String checkFollower(Links.Link link, Message.FollowerInfo info) {
        long promise = info.promise().epoch();
        Sighting certain = context.rollbackTracker.certainlyMissingIn(link.peer, link.storage, promise, info.last());
        Sighting missing = certain != null
                ? certain
                : context.rollbackTracker.missingIn(link.peer, link.storage, promise, info.last());
        if (missing == null) {
            return null;
        }
        context.effects.mark(Mark.ROLLBACK_OBSERVED);
        if (certain != null) {
            // The follower may miss the rejection and return with a later accepted epoch, which would hide the
            // rollback.
            context.rollbackTracker.markRolledBack(link.peer, link.storage);
        }
        return describe(missing, promise, info.last());
    }

    /** Whether this session's directory was detected as rolled back. */
    boolean isRolledBack(FollowerProgress follower) {
        return follower.rollbackEvidence != null
                || context.rollbackTracker.isRolledBack(follower.peer, follower.storage);
    }

    /**
     * Compares the observations of voting members that accepted this epoch (rule B5) with the state that each peer
     * reported. A rolled-back follower loses its session. If the leader itself was rolled back, it stops.
     *
     * @param acked all acceptances not rejected for their history; a report may concern a peer that accepted earlier
     */
    Transition checkReports(Collection<Discovery.Acked> acked, long epoch) {
        for (Discovery.Acked reporter : acked) {
            if (!followers.countsInDiscovery(reporter.follower()) || isRolledBack(reporter.follower())) {
                continue;
            }
            for (Sighting report : reporter.ack().witnessed()) {
                if (report.peer().equals(context.self)) {
                    String own = ownRollbackReason(report, epoch);
                    if (own != null) {
                        context.effects.mark(Mark.OWN_ROLLBACK_REPORTED);
                        return Transition.rolledBack(context, own);
                    }
                } else {
                    acked.forEach(each -> compare(each, report, epoch));
                    context.rollbackTracker.recordReport(report);
                    reportedBeforeEpoch.merge(report.storage(), report.before(epoch), Sighting::and);
                }
            }
        }
        // Check stored reports too: a follower may report a rollback before the affected peer accepts this epoch, then
        // restart and lose the report.
        acked.forEach(each ->
                compare(each, context.rollbackTracker.reportsAbout(each.peer(), each.follower().storage), epoch));
        acked.forEach(each -> compare(each, reportedBeforeEpoch.get(each.follower().storage), epoch));
        acked.forEach(each -> expelIfRolledBack(each.follower()));
        return Transition.STAY;
    }

    private void compare(Discovery.Acked acked, @Nullable Sighting report, long epoch) {
        FollowerProgress follower = acked.follower();
        // Also check peers that were expelled on suspicion, because this report may be conclusive.
        if (report == null
                || !report.isOf(follower.peer, follower.storage)
                || context.rollbackTracker.isRolledBack(follower.peer, follower.storage)) {
            return;
        }
        FollowerProgress unpromised = acked.unpromised();
        boolean certain = report.before(epoch).exceeds(unpromised.promise.epoch(), unpromised.reportedEnd);
        if (!certain && !report.exceeds(follower.promise.epoch(), follower.reportedEnd)) {
            return;
        }
        follower.rollbackEvidence = report;
        // Remember only conclusive evidence. Otherwise the peer may have left and accepted a later epoch, and the
        // report of that may simply have arrived first.
        if (certain) {
            context.effects.mark(Mark.ROLLBACK_REPORTED);
            context.rollbackTracker.markRolledBack(follower.peer, follower.storage);
        }
    }

    /**
     * Ends a rolled-back follower's session so that its acknowledgements are ignored like its acceptance. The evidence
     * may have reached this leader before any peer accepted the epoch.
     */
    private void expelIfRolledBack(FollowerProgress follower) {
        if (followers.has(follower) && isRolledBack(follower)) {
            long promise = follower.promise.epoch();
            Sighting missing = follower.rollbackEvidence != null
                    ? follower.rollbackEvidence
                    : context.rollbackTracker.missingIn(follower.peer, follower.storage, promise, follower.reportedEnd);
            followers.expel(follower, describe(Objects.requireNonNull(missing), promise, follower.reportedEnd));
        }
    }

    /**
     * Describes the rollback of this leader's own directory that a report proves, or returns null. An observation of
     * the current epoch proves nothing, because this leader accepted that epoch after its session began.
     */
    private @Nullable String ownRollbackReason(Sighting report, long epoch) {
        FollowerProgress own = followers.own();
        Sighting before = report.promise() > epoch ? report : report.before(epoch);
        return report.isOf(own.peer, own.storage) && before.exceeds(own.promise.epoch(), own.reportedEnd)
                ? describe(before, own.promise.epoch(), own.reportedEnd)
                : null;
    }

    public static String describe(Sighting seen, long promise, Zxid end) {
        String held =
                seen.epoch() == 0 ? "" : " (it had acknowledged " + seen.end() + " in epoch " + seen.epoch() + ")";
        String before = seen.isForgetful() ? " was detected as rolled back" + held : " was seen with " + seen;
        return "the data directory " + seen.storage() + " of peer " + seen.peer() + before
                + ", and now shows accepted epoch " + promise + " and a log that ends at " + end
                + ". It was restored from a copy, or its disk lost fsynced data";
    }
}
