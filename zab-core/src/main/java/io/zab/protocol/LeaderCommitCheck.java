package io.zab.protocol;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Zxid;
import io.zab.message.FormationId;
import io.zab.message.HistoryRange;
import io.zab.message.PeerState;
import io.zab.message.Place;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * No epoch begins without what its leader was told is committed before its history was fixed (rule B9, S21), whatever a quorum promises: a directory that has forgotten it
 * may have promised since, and look as if it had never held it. Asked before a history is adopted that cuts off what is here, perhaps the last copy, and before the epoch begins.
 *
 * <p>Of two histories that both have commits the later one counts, as everywhere; who holds the other is refused by {@link io.zab.message.SyncPlan}.
 */
final class LeaderCommitCheck {
    private final PeerContext context;
    private final LeaderSessions sessions;
    private final LeaderRollbackCheck rollbackCheck;

    LeaderCommitCheck(PeerContext context, LeaderSessions sessions, LeaderRollbackCheck rollbackCheck) {
        this.context = context;
        this.sessions = sessions;
        this.rollbackCheck = rollbackCheck;
    }

    /** Whether that history, of that formation, is not the one to begin with. */
    boolean isMissing(@Nullable FormationId formation, HistoryRange history) {
        return missing(formation, history) != null;
    }

    /** What is known to be committed, and that history lacks: the latest that anybody has told of, or what this peer itself knows. */
    private @Nullable Place missing(@Nullable FormationId formation, HistoryRange history) {
        Place own = context.history.committedPlace();
        return Stream.of(context.rollbackTracker.reportedCommit(formation), own)
                .filter(history::lacks)
                .findFirst()
                .orElse(null);
    }

    /** Whether to adopt that history would cut off what is here, although it lacks what is committed. */
    boolean forbidsAdoption(@Nullable FormationId formation, HistoryRange better) {
        return better.lacks(context.history.lastPlace()) && isMissing(formation, better);
    }

    /** Gives the leadership up if something is missing in the best history, unless somebody who is here may yet bring a better one. */
    Transition check(@Nullable FormationId formation, HistoryRange best, Map<PeerId, Discovery.Acked> acked) {
        Place missing = missing(formation, best);
        return missing == null || context.links.all().stream().anyMatch(each -> isAwaited(each, missing, best, acked))
                ? Transition.STAY
                : giveUp(formation, best, acked);
    }

    /** Gives the leadership up for what is missing, whoever may come. */
    Transition giveUp(@Nullable FormationId formation, HistoryRange best, Map<PeerId, Discovery.Acked> acked) {
        Place missing = Objects.requireNonNull(missing(formation, best));
        String why = describe(missing, best, acked);
        // Who is here and is not awaited would not have changed it, either.
        TreeSet<PeerId> inVain = heardOut(acked);
        for (Links.Link link : context.links.all()) {
            if (shownEnd(link) != null && !isAwaited(link, missing, best, acked)) {
                inVain.add(link.peer);
            }
        }
        context.election.suspend(why, inVain);
        return Transition.look(context, Reason.COMMIT_MISSING, why);
    }

    /** Those that are linked with the very directory that has promised, or was refused for its history: another one may bring another history. */
    TreeSet<PeerId> heardOut(Map<PeerId, Discovery.Acked> acked) {
        TreeSet<PeerId> here = new TreeSet<>();
        for (Links.Link link : context.links.all()) {
            Discovery.Acked promise = acked.get(link.peer);
            if (sessions.isStranger(link)
                    || promise != null && promise.session().storage.equals(link.storage)) {
                here.add(link.peer);
            }
        }
        return here;
    }

    /** Whether this one counts and shows a log that may hold it and ranks above the best, and has not promised yet. The time for a discovery bounds the wait. */
    private boolean isAwaited(Links.Link link, Place missing, HistoryRange best, Map<PeerId, Discovery.Acked> acked) {
        FollowerProgress session = sessions.of(link.peer);
        boolean mayYetPromise = session == null
                ? !heardOut(acked).contains(link.peer) && !context.rollbackTracker.isRolledBack(link.peer, link.storage)
                : session.ackEpoch == null && !rollbackCheck.isRolledBack(session);
        Zxid shown = shownEnd(link);
        return mayYetPromise
                && shown != null
                && !shown.isBefore(missing.zxid())
                && shown.isAfter(best.last())
                && context.membership().countsInDiscovery(link.peer, link.storage);
    }

    /**
     * Of one that has come, or looks; else null. One that has not voted for this peer comes only once it has heard of the epoch: by then the others have promised,
     * and to give up without it would go the same way for ever.
     */
    private @Nullable Zxid shownEnd(Links.Link link) {
        FollowerProgress session = sessions.of(link.peer);
        if (session != null) {
            return session.shownEnd;
        }
        return link.latest != null && link.latest.state() == PeerState.LOOKING
                ? link.latest.own().last()
                : null;
    }

    private String describe(Place known, HistoryRange best, Map<PeerId, Discovery.Acked> acked) {
        TreeSet<PeerId> holders = new TreeSet<>();
        TreeSet<PeerId> others = new TreeSet<>();
        for (Discovery.Acked each : acked.values()) {
            // What was here when this peer promised may have been cut off since, for the history that it has adopted.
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
