package io.zab.testkit.internal.invariant.peer;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.Place;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A peer adopts another peer's commit point if its log holds that exact record, and never if the record is from a
 * different history (rule B10).
 */
final class AdoptsCommitPoints extends PeerInvariant {

    private final Supplier<Zxid> committed;
    private boolean hasAdopted;
    /** The commit point before a notification from a different history. */
    private @Nullable Zxid before;

    AdoptsCommitPoints(ProcessState situation, Supplier<Zxid> committed) {
        super(situation, "B8");
        this.committed = committed;
    }

    @Override
    void onRoleEnd(Reason reason, @Nullable PeerId leader) {
        hasAdopted = false;
    }

    @Override
    void onFailoverStep(FailoverStep.Kind kind, @Nullable PeerId other) {
        hasAdopted |= kind == FailoverStep.Kind.ADOPTING;
    }

    @Override
    void beforeReceive(Link from, Message message) {
        boolean foreign = state.period.isElecting
                && message instanceof Message.Notify notify
                && state.log.positionOf(notify.knownCommit().zxid()).contradicts(notify.knownCommit());
        before = foreign ? committed.get() : null;
    }

    @Override
    void afterReceive(Link from, Message message) {
        if (before != null && !before.equals(committed.get())) {
            throw broken("adopts commit point %s from %s, which has a different history", committed.get(), from);
        }
        Session session = state.acceptingSession;
        // An adoption is planned with the earlier commit point.
        if (session != null && session.rejection == null && !hasAdopted) {
            Place known = session.promise().knownCommit();
            if (!state.log.range().lacks(known) && committed.get().isBefore(known.zxid())) {
                throw broken("does not learn from %s that %s is committed", from, known);
            }
        }
    }
}
