package io.zab.testkit.internal.invariant.peer;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Zxid;
import io.zab.message.Configuration;
import io.zab.message.FormationId;
import io.zab.message.HistoryRange;
import io.zab.message.Message;
import io.zab.message.Place;
import io.zab.message.StoreOp;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A prospective leader adopts a history only from the directory that accepted its epoch, and waits until all of it has
 * arrived. It neither truncates its log for a history that lacks a known commit, nor starts an epoch without that
 * commit.
 */
final class AdoptsWithoutLoss extends PeerInvariant {

    private final Supplier<Zxid> committed;
    private @Nullable Session source;
    /** The highest commit that any peer has reported. */
    private Place latest = Place.NONE;
    /**
     * The cluster identity of that commit, if it came in an {@code AckEpoch} that was not rejected. Otherwise null, and
     * the peer may ignore the commit.
     */
    private @Nullable FormationId latestClusterIdentity;

    AdoptsWithoutLoss(ProcessState situation, Supplier<Zxid> committed) {
        super(situation, "S7, B9");
        this.committed = committed;
    }

    @Override
    void onRoleEnd(Reason reason, @Nullable PeerId leader) {
        source = null;
    }

    @Override
    void onFailoverStep(FailoverStep.Kind kind, @Nullable PeerId other) {
        if (kind == FailoverStep.Kind.ADOPTING) {
            requireWholeHistory();
            source = state.period.promises.get(other);
            Link link = state.link(other);
            if (source == null || link == null || !source.storage.equals(link.process.storage())) {
                throw broken("adopts from a directory of peer %s that has not accepted its epoch", other);
            }
        } else if (kind == FailoverStep.Kind.EPOCH_CHOSEN) {
            observeCommit(state.log.positionOf(committed.get()), null); // The leader's own commit point.
        }
    }

    @Override
    void onStore(StoreOp op) {
        if (op instanceof StoreOp.Append append
                && append.batch().epoch() == state.period.epoch
                && append.batch().leadership() == state.settings.boot().leadership()) {
            requireWholeHistory();
            requireReportedCommit();
            source = null;
        }
    }

    private void requireReportedCommit() {
        Configuration own = state.log.configuration();
        // The later commit wins between two histories, and it may be in the AckEpoch being processed now.
        boolean overtaken = state.acceptingSession != null
                && state.acceptingSession.promise().commits().stream()
                        .anyMatch(each -> each.zxid().isAfter(latest.zxid()));
        if (own != null
                && own.formation().equals(latestClusterIdentity)
                && !overtaken
                && state.log.range().lacks(latest)) {
            throw broken("starts its epoch without %s, which was reported to it as committed", latest);
        }
    }

    private void requireWholeHistory() {
        if (source != null
                && !state.log.last().zxid().equals(source.promise().range().last())) {
            throw broken("continues before receiving the whole history of %s", source);
        }
    }

    @Override
    void afterReceive(Link from, Message message) {
        Session session = state.acceptingSession;
        if (message instanceof Message.AckEpoch ack) {
            FormationId of = session != null && session.rejection == null ? session.info.formation() : null;
            ack.commits().forEach(commit -> observeCommit(commit, of));
        } else {
            observeCommit(new Place(commitIn(message), 0), null);
        }
        if (session != null && source != null) {
            checkAdoption(source);
        }
    }

    private void checkAdoption(Session adopted) {
        HistoryRange better = adopted.promise().range();
        boolean lacksHeard = latestClusterIdentity != null
                && latestClusterIdentity.equals(adopted.info.formation())
                && better.lacks(latest);
        if (better.lacks(state.log.last()) && (lacksHeard || better.lacks(state.log.positionOf(committed.get())))) {
            throw broken(
                    "truncates its log for the history of %s, which lacks the commit %s",
                    adopted, lacksHeard ? latest : committed.get());
        }
    }

    private void observeCommit(Place commit, @Nullable FormationId of) {
        if (commit.zxid().isAfter(latest.zxid())) {
            latest = commit;
            latestClusterIdentity = of;
        }
    }

    private static Zxid commitIn(Message message) {
        return switch (message) {
            case Message.Records records -> records.commit();
            case Message.Heartbeat heartbeat -> heartbeat.commit();
            case Message.UpToDate upToDate -> upToDate.commit();
            case Message.HandOver transfer -> transfer.commit();
            case Message.ReadIndexReply reply -> reply.point();
            default -> Zxid.NONE;
        };
    }
}
