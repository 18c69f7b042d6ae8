package io.zab.protocol;

import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.Sighting;
import io.zab.message.StorageId;
import java.util.Collection;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How peers find out that a directory is older than it was (rule B9): put back from a copy, or on a disk that has lost what it had synced. What it promised and
 * acknowledged since then others rely on, and it does not know it any more; so it must not count.
 *
 * <pre>
 *   a link is up   tells what its process had found  less than this process had seen: remembered, and told to it and to others
 *   FORGOTTEN      tells that to its receiver        it stops, in whatever role, unless it has served meanwhile ({@link Peer})
 *   FOLLOWERINFO   shows promise and end of log      less than this process has seen: refused
 *   ACKEPOCH       tells what its sender has seen    more than somebody has shown: that one's session ends, its promise does not count
 *                                                    more than this leader's own directory held: it stops
 * </pre>
 *
 * With each promise that it gives a directory catches up with what it had promised before. So nobody is judged by what he shows later than when his process, or his session, began; and
 * whoever was found out is remembered.
 */
final class LeaderRollbackCheck {
    private final PeerContext context;
    private final LeaderSessions sessions;

    /**
     * What this leadership was told of the time before its epoch. {@link RollbackTracker} keeps only the most that is known of a directory, and that may be the promise of this very epoch, which hides what came before.
     */
    private final TreeMap<StorageId, Sighting> reportedBeforeEpoch = new TreeMap<>();

    LeaderRollbackCheck(PeerContext context, LeaderSessions sessions) {
        this.context = context;
        this.sessions = sessions;
    }

    /** Why this follower may not have a session: its directory has forgotten something. Null if nothing is known of that. */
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
        context.effects.mark(Mark.ROLL_BACK_SEEN);
        if (certain != null) {
            // It may never hear of the refusal, and come again with a later promise, which shows nothing.
            context.rollbackTracker.markRolledBack(link.peer, link.storage);
        }
        return describe(missing, promise, info.last());
    }

    /** Whether the directory of this session was found to have forgotten something. */
    boolean isRolledBack(FollowerProgress session) {
        return session.rollbackEvidence != null || context.rollbackTracker.isRolledBack(session.peer, session.storage);
    }

    /**
     * Compares what those who have promised this epoch, and count (rule B5), have seen of others with what each of them has shown. Whoever has forgotten something
     * loses its session; if that is this peer itself, it stops.
     *
     * @param acked all that are not refused for their history: one may have promised, and counted, before another tells
     */
    Transition checkReports(Collection<Discovery.Acked> acked, long epoch) {
        for (Discovery.Acked teller : acked) {
            if (!sessions.countsInDiscovery(teller.session()) || isRolledBack(teller.session())) {
                continue;
            }
            for (Sighting told : teller.ack().witnessed()) {
                if (told.peer().equals(context.self)) {
                    String own = ownRollbackReason(told, epoch);
                    if (own != null) {
                        context.effects.mark(Mark.OWN_ROLL_BACK_TOLD);
                        return Transition.rolledBack(context, own);
                    }
                } else {
                    acked.forEach(each -> compare(each, told, epoch));
                    context.rollbackTracker.recordReport(told);
                    reportedBeforeEpoch.merge(told.storage(), told.before(epoch), Sighting::and);
                }
            }
        }
        // Whoever told of one that had come, and not promised yet, may have been started anew since.
        acked.forEach(each ->
                compare(each, context.rollbackTracker.reportsAbout(each.peer(), each.session().storage), epoch));
        acked.forEach(each -> compare(each, reportedBeforeEpoch.get(each.session().storage), epoch));
        acked.forEach(each -> expelIfRolledBack(each.session()));
        return Transition.STAY;
    }

    private void compare(Discovery.Acked acked, @Nullable Sighting told, long epoch) {
        FollowerProgress session = acked.session();
        // Also of one who was expelled for a doubt: this word may be certain.
        if (told == null
                || !told.isOf(session.peer, session.storage)
                || context.rollbackTracker.isRolledBack(session.peer, session.storage)) {
            return;
        }
        FollowerProgress unpromised = acked.unpromised();
        boolean certain = told.before(epoch).exceeds(unpromised.promise.epoch(), unpromised.shownEnd);
        if (!certain && !told.exceeds(session.promise.epoch(), session.shownEnd)) {
            return;
        }
        session.rollbackEvidence = told;
        // Remembered only if it is certain: it may have left, promised a later epoch and shown that, and the word of it
        // has come here before its own.
        if (certain) {
            context.effects.mark(Mark.ROLL_BACK_TOLD);
            context.rollbackTracker.markRolledBack(session.peer, session.storage);
        }
    }

    /** Its promise does not count; so that its acknowledgements do not, either. Whatever showed it: this leader may have been told before it was promised anything. */
    private void expelIfRolledBack(FollowerProgress session) {
        if (sessions.has(session) && isRolledBack(session)) {
            long promise = session.promise.epoch();
            Sighting missing = session.rollbackEvidence != null
                    ? session.rollbackEvidence
                    : context.rollbackTracker.missingIn(session.peer, session.storage, promise, session.shownEnd);
            sessions.expel(session, describe(Objects.requireNonNull(missing), promise, session.shownEnd));
        }
    }

    /** Why this peer's own directory is older than it was, by what somebody tells; null if it is not. The promise of this very epoch it has shown since it leads: that says nothing of what was before. */
    private @Nullable String ownRollbackReason(Sighting told, long epoch) {
        FollowerProgress own = sessions.own();
        Sighting before = told.promise() > epoch ? told : told.before(epoch);
        return told.isOf(own.peer, own.storage) && before.exceeds(own.promise.epoch(), own.shownEnd)
                ? describe(before, own.promise.epoch(), own.shownEnd)
                : null;
    }

    static String describe(Sighting seen, long promise, Zxid end) {
        String held =
                seen.epoch() == 0 ? "" : " (it had acknowledged " + seen.end() + " in epoch " + seen.epoch() + ")";
        String before = seen.isForgetful() ? " was detected as rolled back" + held : " was seen with " + seen;
        return "the data directory " + seen.storage() + " of peer " + seen.peer() + before
                + ", and now shows accepted epoch " + promise + " and a log that ends at " + end
                + ". It was restored from a copy, or its disk lost fsynced data";
    }
}
