package io.zab.testkit.internal.invariant.peer;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Message;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * A follower that listens acknowledges each batch once its disk is idle. A dial-only observer may wait, but only until the next
 * heartbeat, and not until its leader has run out of window or of commit-only messages (rule O7).
 */
final class AcknowledgesInTime extends PeerInvariant {
    private static final int MESSAGES_MAX = 32;
    private static final long SMALLEST_WINDOW_BYTES = 32 << 10;

    /** A batch, with the session's counts before it. */
    private record Received(Zxid end, long messages, long bytes) {}

    private final ArrayDeque<Received> unacknowledged = new ArrayDeque<>();

    /** The reply that began the current session, or null before it. Two peers may choose the same number for a session. */
    private Message.@Nullable AckEpoch session;

    private long messages;
    private long bytes;
    private Zxid atLastHeartbeat = Zxid.NONE;

    AcknowledgesInTime(ProcessState state) {
        super(state, "O7");
    }

    @Override
    void onRoleEnd(Reason reason, @Nullable PeerId leader) {
        unacknowledged.clear();
        atLastHeartbeat = Zxid.NONE;
    }

    @Override
    void onSend(Link to, Message message) {
        if (message instanceof Message.FollowerInfo) {
            session = null;
        } else if (message instanceof Message.AckEpoch reply) {
            session = reply;
        } else if (message instanceof Message.Ack ack) {
            unacknowledged.removeIf(batch -> !batch.end.isAfter(ack.durable()));
        }
    }

    @Override
    void beforeReceive(Link from, Message message) {
        if (state.period.role != Role.FOLLOWING || !from.peer.equals(state.period.leader)) {
            return;
        }
        if (message instanceof Message.Heartbeat heartbeat && isCurrent(heartbeat)) {
            atLastHeartbeat = unacknowledged.isEmpty() ? Zxid.NONE : unacknowledged.getLast().end;
        } else if (message instanceof Message.Records records && isCurrent(records)) {
            Batch batch = records.batch();
            if (batch != null) {
                unacknowledged.add(new Received(batch.last(), messages, bytes));
                bytes += state.settings.limits().weigh(batch);
            }
            messages++;
        }
    }

    private boolean isCurrent(Message.InSession message) {
        return session != null && message.session() == session.session() && message.epoch() == session.epoch();
    }

    @Override
    void afterRound() {
        Received oldest = unacknowledged.peekFirst();
        if (oldest != null && state.isDiskIdle() && isDue(oldest)) {
            throw broken("has stored %s, but not acknowledged it", oldest.end);
        }
    }

    private boolean isDue(Received batch) {
        return state.settings.listens()
                || !batch.end.isAfter(atLastHeartbeat)
                || messages - batch.messages >= MESSAGES_MAX
                || bytes - batch.bytes
                        >= Math.min(
                                SMALLEST_WINDOW_BYTES, state.settings.limits().observerWindowBytes());
    }
}
