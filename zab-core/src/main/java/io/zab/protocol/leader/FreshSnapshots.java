package io.zab.protocol.leader;

import io.zab.Zxid;
import io.zab.message.HistoryRange;
import io.zab.protocol.DriverSettings;
import io.zab.protocol.Mark;
import io.zab.protocol.state.PeerContext;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** Lets empty followers wait for a new snapshot of the leader, so that they need not replay a long history. */
final class FreshSnapshots {
    private record Waiter(FollowerProgress follower, Zxid snapshot, long since) {}

    private final PeerContext context;
    private final Followers followers;
    private final ArrayDeque<Waiter> waiting = new ArrayDeque<>();

    FreshSnapshots(PeerContext context, Followers followers) {
        this.context = context;
        this.followers = followers;
    }

    /** Returns whether the session waits. A voting member never does, because the quorum may need it. */
    boolean delays(FollowerProgress follower, HistoryRange history) {
        if (!history.last().equals(Zxid.NONE) || followers.isVoter(follower)) {
            return false;
        }
        Zxid coming = context.driver.snapshotForEmptyPeer().get();
        if (!coming.isAfter(context.history.snapshot())) {
            return false;
        }
        context.effects.mark(Mark.FRESH_SNAPSHOT_AWAITED);
        return waiting.add(new Waiter(follower, coming, context.protocolNanos()));
    }

    /** Returns a session whose wait has ended, or null. */
    @Nullable
    FollowerProgress next() {
        waiting.removeIf(waiter -> !followers.has(waiter.follower));
        Waiter first = waiting.peek();
        if (first == null
                || (first.snapshot.isAfter(context.history.snapshot())
                        && context.protocolNanos() - first.since < DriverSettings.FRESH_SNAPSHOT_WAIT_NANOS)) {
            return null;
        }
        return waiting.remove().follower;
    }
}
