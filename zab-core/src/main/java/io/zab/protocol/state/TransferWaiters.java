package io.zab.protocol.state;

import io.zab.PeerId;
import io.zab.message.PeerState;
import io.zab.protocol.PeerSettings;
import io.zab.protocol.TransferRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Transfer requests whose {@code HandOver} has been sent. Each completes when a leader is established in a later epoch,
 * or when it times out.
 */
public final class TransferWaiters {
    private record Sent(TransferRequest request, PeerId target, long epoch, long until, long extraNanos) {}

    private final PeerContext context;
    private final List<Sent> sent = new ArrayList<>();

    TransferWaiters(PeerContext context) {
        this.context = context;
    }

    /**
     * Adds requests after this peer, as leader of {@code epoch}, has named {@code target}.
     *
     * @param stepNanos the limit of each earlier step, which is three round trips on a slow link. Establishing the target
     *     takes up to five
     */
    public void add(List<TransferRequest> requests, PeerId target, long epoch, long stepNanos) {
        PeerSettings.Timings timings = context.settings.timings();
        long extra = stepNanos - timings.handOver().toNanos();
        long until = context.protocolNanos() + timings.followerTimeout().toNanos() + stepNanos + extra;
        requests.forEach(request -> sent.add(new Sent(request, target, epoch, until, extra)));
    }

    /** Returns how long this peer waits for a named successor to announce itself, which takes one round trip. */
    public long successorWaitNanos() {
        long extra = sent.isEmpty() ? 0 : sent.getLast().extraNanos;
        return context.settings.timings().handOver().toNanos() + extra / 2;
    }

    /** Completes the requests whose result is known. Called once per round. */
    public void completeFinished(PeerRole role) {
        if (sent.isEmpty()) {
            return; // Fast path.
        }
        sent.removeIf(request -> {
            PeerId leader = leaderAfter(request.epoch, role);
            boolean late = context.protocolNanos() - request.until >= 0;
            if (request.target.equals(leader)) {
                context.effects.transferred(request.request, null);
            } else if (leader != null) {
                context.effects.transferred(
                        request.request, "peer " + leader + " leads instead of peer " + request.target);
            } else if (late) {
                context.effects.transferred(
                        request.request,
                        "peer " + request.target + " was named as the next leader, but was not established in time");
            }
            return leader != null || late;
        });
    }

    /** The established leader of an epoch after {@code epoch}, or null if this peer knows of none. */
    private @Nullable PeerId leaderAfter(long epoch, PeerRole role) {
        return role.state() == PeerState.LEADING_ESTABLISHED && role.epoch() > epoch
                ? context.self
                : context.links.establishedAfter(epoch);
    }

    /** Fails all remaining requests. */
    void close() {
        sent.forEach(request -> context.effects.transferred(
                request.request, "this peer stopped before peer " + request.target + " was established"));
        sent.clear();
    }

    public boolean isEmpty() {
        return sent.isEmpty();
    }
}
