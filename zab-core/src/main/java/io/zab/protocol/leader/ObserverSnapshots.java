package io.zab.protocol.leader;

import io.zab.message.Message;
import io.zab.protocol.state.PeerContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Limits the snapshot transfers to observers, so that many empty observers cannot saturate the leader's disk and
 * network (rule O4). The others wait in their sessions in order of arrival. Voters never wait.
 */
final class ObserverSnapshots {
    private static final int TRANSFERS_MAX = 2;
    /** The time without progress after which a transfer yields to a waiting one, in synchronisation timeouts. */
    private static final int STALL_TIMEOUTS = 5;

    private final PeerContext context;
    private final Followers followers;
    private final List<FollowerProgress> receiving = new ArrayList<>();
    private final ArrayDeque<FollowerProgress> waiting = new ArrayDeque<>();

    ObserverSnapshots(PeerContext context, Followers followers) {
        this.context = context;
        this.followers = followers;
    }

    void add(FollowerProgress follower) {
        waiting.addLast(follower);
    }

    /** Returns a session whose transfer must start now, or null. Called at least once per round. */
    @Nullable
    FollowerProgress next() {
        if (waiting.isEmpty() && receiving.isEmpty()) {
            return null;
        }
        waiting.removeIf(follower -> !followers.has(follower));
        for (FollowerProgress follower : receiving) {
            if (follower.isAwaitingExport()) {
                follower.snapshotProgressAt = context.protocolNanos();
            }
        }
        if (!waiting.isEmpty()) {
            receiving.forEach(this::endIfStalled);
        }
        receiving.removeIf(follower ->
                !followers.has(follower) || follower.sender == null || !follower.sender.isSendingSnapshot());
        FollowerProgress next = receiving.size() < TRANSFERS_MAX ? waiting.pollFirst() : null;
        if (next != null) {
            next.snapshotProgressAt = context.protocolNanos();
            receiving.add(next);
        }
        return next;
    }

    private void endIfStalled(FollowerProgress follower) {
        long stalled = context.protocolNanos() - follower.snapshotProgressAt;
        if (followers.has(follower)
                && stalled
                        > STALL_TIMEOUTS
                                * context.settings.timings().syncTimeout().toNanos()) {
            followers.end(
                    follower,
                    Message.Rejection.RETRY,
                    "the snapshot transfer made no progress for " + stalled / 1_000_000
                            + " ms while other observers were waiting");
        }
    }
}
