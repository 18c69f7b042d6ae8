package io.zab.testkit.internal.invariant.peer;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.StoreOp;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A leader sends heartbeats to every follower, however far it lags, and retains the log that a follower needs after its
 * snapshot.
 */
final class SupportsLaggingFollowers extends PeerInvariant {
    /** The retention limit, in follower windows. A slower follower must not fill the leader's disk. */
    private static final int KEPT_WINDOWS = 32;

    /** The number of bytes appended when each follower's synchronization began. */
    private final Map<Session, Long> begun = new LinkedHashMap<>();

    private final Map<Session, Zxid> snapshots = new LinkedHashMap<>();

    SupportsLaggingFollowers(ProcessState situation) {
        super(situation, "lead");
    }

    @Override
    void onFailoverStep(FailoverStep.Kind kind, @Nullable PeerId other) {
        Link link = kind == FailoverStep.Kind.SYNCHRONISING ? state.link(other) : null;
        if (link != null && link.session != null) {
            begun.put(link.session, state.log.appendedBytes());
        }
    }

    @Override
    void onSend(Link to, Message message) {
        if (message instanceof Message.Sync sync && sync.snapshot() != null && to.session != null) {
            snapshots.put(to.session, sync.snapshot().zxid());
        }
    }

    @Override
    void onRoleEnd(Reason reason, @Nullable PeerId leader) {
        begun.clear();
        snapshots.clear();
    }

    @Override
    void onStore(StoreOp op) {
        if (!(op instanceof StoreOp.PublishSnapshot publish)) {
            return;
        }
        for (Session session : state.sessions()) {
            Zxid snapshot = snapshots.get(session);
            long since = state.log.appendedBytes() - begun.getOrDefault(session, 0L);
            if (snapshot != null
                    && since < KEPT_WINDOWS * state.settings.limits().followerWindowBytes()
                    && publish.keepFrom().isAfter(Zxid.max(snapshot, session.acknowledged))) {
                throw broken(
                        "retains its log only from %s, but %s continues from the snapshot at %s",
                        publish.keepFrom(), session, snapshot);
            }
        }
    }

    @Override
    void afterRound() {
        if (!state.period.established) {
            return;
        }
        for (Link link : state.links) {
            if (link.session != null && state.isPast(link.session.heartbeatAt, state.timings.heartbeat())) {
                throw broken("skipped a heartbeat for %s", link);
            }
        }
    }
}
