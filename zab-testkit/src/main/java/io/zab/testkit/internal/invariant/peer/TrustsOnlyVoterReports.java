package io.zab.testkit.internal.invariant.peer;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.Sighting;
import io.zab.message.StorageId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A leader acts on a rollback report in the {@code AckEpoch} of a voting member. No peer stops because of a learner's
 * report. A peer that has served also does not stop for a report sent outside a session, or by a peer that could not
 * follow it (rule B10).
 */
final class TrustsOnlyVoterReports extends PeerInvariant {

    /** Sessions that began after the leader was established, and that know of commits its history lacks. */
    private final Set<Session> divergentSessions = new LinkedHashSet<>();
    /** For each directory, the accepted epoch that it reported on connecting, if below this epoch. */
    private final Map<StorageId, Long> epochOnConnect = new LinkedHashMap<>();

    /** Trusted reports about voting members that have connected but not yet accepted the epoch. */
    private final Map<Session, Sighting> reportedBeforeAccepting = new LinkedHashMap<>();

    /**
     * The voting members that this process has detected as rolled back, with the configuration version at that time.
     */
    private final Map<StorageId, Long> detected = new LinkedHashMap<>();

    private @Nullable Message received;
    private boolean hasServed;
    /** The peer's own accepted epoch and last zxid when its role began. */
    private long ownPromise;

    private Zxid ownEnd = Zxid.NONE;

    TrustsOnlyVoterReports(ProcessState situation) {
        super(situation, "B9");
    }

    @Override
    void onFailoverStep(FailoverStep.Kind kind, @Nullable PeerId other) {
        hasServed |= kind == FailoverStep.Kind.READY;
    }

    @Override
    void beforeReceive(Link from, Message message) {
        received = message;
        Session session = state.acceptingSession;
        if (session != null
                && state.period.established
                && session.promise().commits().stream().anyMatch(state.log.range()::lacks)) {
            divergentSessions.add(session);
        }
        if (message instanceof Message.FollowerInfo info && info.promise().epoch() != state.period.epoch) {
            epochOnConnect.remove(from.process.storage());
        }
    }

    @Override
    void onSend(Link to, Message message) {
        if (message instanceof Message.NewEpoch
                && to.session != null
                && to.session.info.promise().epoch() < state.period.epoch) {
            epochOnConnect.put(to.session.storage, to.session.info.promise().epoch());
        }
        if (message instanceof Message.AckEpoch ack) {
            requireRemembered(ack);
        }
    }

    /**
     * Requires that detected rollbacks are passed on: a directory that has since accepted a new epoch no longer shows
     * its rollback.
     */
    private void requireRemembered(Message.AckEpoch ack) {
        detected.values().removeIf(version -> version != state.log.version());
        for (StorageId storage : detected.keySet()) {
            if (ack.witnessed().stream().noneMatch(each -> each.storage().equals(storage) && each.isForgetful())) {
                throw broken("detected the rollback of %s, but does not report it to its next leader", storage);
            }
        }
    }

    @Override
    void onRoleEnd(Reason reason, @Nullable PeerId leader) {
        if (reason == Reason.ROLLED_BACK && received instanceof Message.Forgotten && hasServed) {
            throw broken("has served, but stops for a rollback report outside a session");
        }
        if (reason == Reason.ROLLED_BACK
                && received instanceof Message.AckEpoch
                && state.period.promises.values().stream().noneMatch(this::mayStopPeer)) {
            throw broken("stops for a rollback report from a learner or a peer that could not follow");
        }
        divergentSessions.clear();
        reportedBeforeAccepting.clear();
        epochOnConnect.clear();
        ownPromise = state.log.promise().epoch();
        ownEnd = state.log.last().zxid();
    }

    private boolean mayStopPeer(Session reporter) {
        return !divergentSessions.contains(reporter)
                && !state.log.isLearner(reporter)
                && !state.log.isObserver(reporter.peer)
                && reporter.promise().witnessed().stream()
                        .anyMatch(each -> each.isOf(state.self, state.storage) && each.exceeds(ownPromise, ownEnd));
    }

    @Override
    void afterReceive(Link from, Message message) {
        received = null;
        Session reporter = state.acceptingSession;
        Sighting earlier = reporter == null ? null : reportedBeforeAccepting.remove(reporter);
        if (earlier != null && from.session != null) {
            requireRejected(from.session, earlier);
        }
        if (reporter == null || !isTrustedReporter(reporter)) {
            return;
        }
        for (Sighting report : reporter.promise().witnessed()) {
            if (report.isOf(state.self, state.storage) && showsMoreThan(report, ownPromise)) {
                throw broken("keeps leading although %s reported its rollback: %s", reporter, report);
            }
            Session acceptor = state.period.promises.get(report.peer());
            if (acceptor != null
                    && acceptor.rejection == Message.Rejection.ROLLED_BACK
                    && acceptor.storage.equals(report.storage())
                    && state.log.isCertainlyVoter(acceptor)
                    && hasSkipped(acceptor, report)) {
                detected.put(acceptor.storage, state.log.version());
            }
            Link link = state.link(report.peer());
            Session other = link == null ? null : link.session;
            if (other != null && other.storage.equals(report.storage())) {
                requireRejected(other, report);
            }
        }
    }

    /** Requires that a follower reported as rolled back is rejected as soon as it has accepted the epoch. */
    private void requireRejected(Session other, Sighting report) {
        boolean showsLess = report.exceeds(other.info.promise().epoch(), other.info.last());
        boolean rolledBack = showsLess || hasSkipped(other, report);
        if (rolledBack && other.promise != null) {
            throw broken("keeps %s despite a rollback report: %s", other, report);
        }
        if (rolledBack && state.log.isCertainlyVoter(other)) {
            reportedBeforeAccepting.put(other, report);
        }
    }

    /**
     * Whether the leader must act on this follower's reports. Until it is established, that includes a rejected
     * follower, unless its history is entirely different.
     */
    private boolean isTrustedReporter(Session reporter) {
        if (!state.log.isCertainlyVoter(reporter)) {
            return false;
        }
        return reporter.rejection == null
                || reporter.rejection == Message.Rejection.FOREIGN_HISTORY
                        && !state.period.established
                        && reporter.promise().range().last().epoch() < state.period.epoch
                        && state.log
                                        .range()
                                        .ends()
                                        .begunTwice(reporter.promise().range().ends())
                                == 0;
    }

    /** Whether the report shows an accepted epoch between the one that the follower connected with and this epoch. */
    private boolean hasSkipped(Session other, Sighting report) {
        return showsMoreThan(report, epochOnConnect.getOrDefault(other.storage, state.period.epoch));
    }

    private boolean showsMoreThan(Sighting report, long promise) {
        return report.isForgetful() || promise < report.promise() && report.promise() < state.period.epoch;
    }
}
