package io.zab.protocol;

import io.zab.PeerId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Transfer requests whose {@code HandOver} has been sent. Each completes when a leader is established in a later epoch,
 * or when it times out.
 */
final class TransferWaiters {
    private record Sent(Transfer wish, PeerId target, long epoch, long until) {}

    private final PeerContext context;
    private final List<Sent> sent = new ArrayList<>();

    TransferWaiters(PeerContext context) {
        this.context = context;
    }

    /** Adds requests after this peer, as leader of {@code epoch}, has named {@code target}. */
    void add(List<Transfer> wishes, PeerId target, long epoch) {
        PeerSettings.Timings timings = context.settings.timings();
        long patience = timings.handOver().toNanos() + timings.followerTimeout().toNanos();
        wishes.forEach(wish -> sent.add(new Sent(wish, target, epoch, context.now + patience)));
    }

    /** Completes the requests whose result is known. Called once per round. */
    void completeFinished(PeerRole role) {
        if (sent.isEmpty()) {
            return; // Fast path.
        }
        sent.removeIf(wish -> {
            PeerId leader = leaderAfter(wish.epoch, role);
            boolean late = context.now - wish.until >= 0;
            if (wish.target.equals(leader)) {
                context.effects.transferred(wish.wish, null);
            } else if (leader != null) {
                context.effects.transferred(wish.wish, "peer " + leader + " leads instead of peer " + wish.target);
            } else if (late) {
                context.effects.transferred(
                        wish.wish,
                        "peer " + wish.target + " was named as the next leader, but was not established in time");
            }
            return leader != null || late;
        });
    }

    /** The established leader of an epoch after {@code epoch}, or null if this peer knows of none. */
    private @Nullable PeerId leaderAfter(long epoch, PeerRole role) {
        return role instanceof Leading leading && leading.established() && leading.epoch() > epoch
                ? context.self
                : context.links.establishedAfter(epoch);
    }

    /** Fails all remaining requests. */
    void close() {
        sent.forEach(wish -> context.effects.transferred(
                wish.wish, "this peer stopped before peer " + wish.target + " was established"));
        sent.clear();
    }
}
