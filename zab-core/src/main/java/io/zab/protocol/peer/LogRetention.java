package io.zab.protocol.peer;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.protocol.DriverSettings;
import io.zab.protocol.history.History;
import io.zab.protocol.state.MembersView;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.state.PeerRole;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the log that an absent or lagging voter needs, while that is smaller than the full copy that it saves (rule D6). A node
 * with frequent checkpoints would otherwise purge it within seconds. Every role does this, because any voter may lead next.
 */
final class LogRetention {
    private static final long NEVER = -1;

    /** A position in this log, and {@link History#appendedBytes} at that position. */
    private record Point(Zxid zxid, long bytes) {}

    private static final class Voter {
        /** The voter has stored the log up to here. */
        Point reached;
        /** The point that replaces {@code reached} once the voter reports it. */
        @Nullable
        Point next;

        Voter(Point reached) {
            this.reached = reached;
        }
    }

    private final PeerContext context;
    private final LongSupplier bytesMax;
    private final Point recovered;
    private final Map<PeerId, Voter> voters = new TreeMap<>();
    private long updatedAt = NEVER;

    /** A voter that has not reported may need all of the recovered log. */
    LogRetention(PeerContext context, DriverSettings.Database database) {
        this.context = context;
        this.bytesMax = database.keptBytesMax();
        recovered = new Point(context.history.base(), -database.logBytes());
    }

    void afterRound(PeerRole role) {
        if (updatedAt != NEVER
                && context.protocolNanos() - updatedAt
                        < context.settings.timings().heartbeat().toNanos()) {
            return;
        }
        updatedAt = context.protocolNanos();
        Point end = new Point(context.history.last(), context.history.appendedBytes());
        Map<PeerId, Zxid> stored = Replicas.stored(context, role);
        Set<PeerId> members = MembersView.of(context).voters();
        voters.keySet().retainAll(members);
        for (PeerId peer : members) {
            if (!peer.equals(context.self)) {
                advance(voters.computeIfAbsent(peer, _ -> new Voter(recovered)), stored.get(peer), end);
            }
        }
    }

    private static void advance(Voter voter, @Nullable Zxid stored, Point end) {
        if (stored == null) {
            // The voter's next session may be in another epoch, whose leader may have truncated that point.
            voter.next = null;
            return;
        }
        Point next = voter.next == null ? end : voter.next;
        if (stored.isBefore(next.zxid)) {
            voter.next = next;
        } else {
            voter.reached = next;
            voter.next = end;
        }
    }

    /** The position after which the log must stay readable. It is not cached, because each checkpoint measures the database. */
    Zxid retainAfter() {
        if (updatedAt == NEVER) {
            return context.history.base();
        }
        Zxid after = new Zxid(Long.MAX_VALUE);
        for (Voter voter : voters.values()) {
            Point reached = voter.reached;
            // The position may become the log's base, so it must not be a record that was truncated.
            if (context.history.appendedBytes() - reached.bytes <= bytesMax.getAsLong()
                    && context.history.holds(reached.zxid)) {
                after = Zxid.min(after, reached.zxid);
            }
        }
        return after;
    }
}
