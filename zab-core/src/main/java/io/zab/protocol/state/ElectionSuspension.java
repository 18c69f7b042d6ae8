package io.zab.protocol.state;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.StorageId;
import java.util.Set;
import java.util.TreeMap;

/**
 * Keeps a peer from being a candidate while the conditions that made it step down are unchanged. With the same
 * directories and logs, another attempt would fail in the same way. Retrying for days would raise the epoch until a
 * missing peer is too far behind to rejoin.
 *
 * <p>Other changes, such as new commit reports, are not tracked, so the suspension also expires after a long time.
 */
final class ElectionSuspension {
    /** The expiry, in follower timeouts. At one epoch every few minutes, epochs last for a thousand years. */
    private static final int TIMEOUTS_MAX = 600;

    private record Log(StorageId storage, Zxid last) {}

    final String reason;
    private final Zxid ownLast;
    private final boolean outOfService;
    private final TreeMap<PeerId, Log> peerLogs;
    private final long until;

    ElectionSuspension(PeerContext context, String reason, Set<PeerId> unhelpful) {
        this.reason = reason;
        ownLast = context.history.last();
        outOfService = context.outOfService();
        this.peerLogs = connectedLogs(context);
        this.peerLogs.keySet().retainAll(unhelpful);
        until = context.protocolNanos()
                + TIMEOUTS_MAX * context.settings.timings().followerTimeout().toNanos();
    }

    /** Whether the suspension has not expired, the same peers are connected, no log end has changed, and this peer has not returned to service. */
    boolean stillApplies(PeerContext context) {
        return context.protocolNanos() - until < 0
                && (context.outOfService() || !outOfService)
                && ownLast.equals(context.history.last())
                && peerLogs.equals(connectedLogs(context));
    }

    private static TreeMap<PeerId, Log> connectedLogs(PeerContext context) {
        TreeMap<PeerId, Log> here = new TreeMap<>();
        for (Links.Link link : context.links.listening()) {
            if (link.latest() != null && context.membership().hasVoterId(link.peer)) {
                here.put(link.peer, new Log(link.storage, link.latest().own().last()));
            }
        }
        return here;
    }
}
