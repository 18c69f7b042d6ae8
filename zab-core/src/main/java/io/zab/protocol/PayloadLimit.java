package io.zab.protocol;

import io.zab.PeerId;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the payload limit of a new cluster, and raises that of a running one (rule B12). Each process requests a limit,
 * or 0 if it takes the cluster's. A request is dropped with its link, because the next process may have other settings.
 */
public final class PayloadLimit {
    /** The highest limit. A payload is sent as one frame and must not block a link for longer than a timeout. */
    public static final int BYTES_MAX = 64 << 20;

    /** The request of a peer that has sent none, and so may be unable to follow a change. */
    static final int UNKNOWN = -1;

    private final PeerContext context;
    private int ownRequest;
    private int admitted;
    private boolean held;

    PayloadLimit(PeerContext context) {
        this.context = context;
    }

    /** Returns the limit in the newest sealed configuration, or 0 if there is none. */
    public static int sealedIn(List<ConfigurationEntry> configurations) {
        Configuration sealed = SettingsCheck.lastSealed(configurations);
        return sealed == null ? 0 : sealed.payloadBytesMax();
    }

    /** Returns the cluster's limit according to this peer's log, or 0 before the bootstrap. */
    public int current() {
        return context.payloadBytesMax();
    }

    /** Sets the request of this process. */
    public void request(int bytes) {
        ownRequest = bytes;
    }

    /** Sets whether a voter holds a rise back (rule C8). */
    public void hold(boolean isHeld) {
        held = isHeld;
    }

    /** Reports that this process may submit payloads of this size, even if its settings name a smaller one. */
    public void admitUpTo(int bytes) {
        admitted = bytes;
    }

    /** Reports the request of the process at the other end of a link. */
    public void onRequest(PeerId from, long number, int bytes) {
        Links.Link link = context.links.to(from);
        if (link != null && link.number == number && bytes >= 0 && bytes <= BYTES_MAX) {
            link.payloadRequest = bytes;
        }
    }

    /** Reports that a linked process stops in a cluster with any other limit, as those of 0.3.0 and earlier do. */
    public void onFixed(PeerId from, int bytes) {
        Links.Link link = context.links.to(from);
        if (link != null) {
            link.payloadFixed = bytes;
        }
    }

    /** The limit of a founder that can take no other, or else the highest request, or else the default. */
    int forBootstrap() {
        int highest = ownRequest;
        for (Links.Link link : context.links.listening()) {
            if (context.membership().hasVoterId(link.peer)) {
                if (link.payloadFixed > 0) {
                    return link.payloadFixed;
                }
                highest = Math.max(highest, link.payloadRequest);
            }
        }
        return highest > 0 ? highest : context.settings.payloadBytesMax();
    }

    /** Whether a request exceeds the limit. A node admits requests by an estimate until it knows the cluster's. */
    boolean refuses(WriteRequest request) {
        int limit = context.payloadBytesMax();
        return limit > 0
                && limit < Math.max(admitted, context.settings.payloadBytesMax())
                && !request.isAnnouncement()
                && request.payload().remaining() > limit;
    }

    /** Appends a configuration with the lowest request of the voters, if that is a rise. Once per round of a leader. */
    void raiseIfAgreed(Followers followers) {
        ConfigurationEntry newest = context.history.newestConfiguration();
        Configuration earlier = newest.configuration();
        if (ownRequest <= earlier.payloadBytesMax()
                || !context.history.isSealCommitted(newest)
                || !context.isVoter()
                || obstacle() != null) {
            return;
        }
        int lowest = ownRequest;
        for (PeerId voter : earlier.voters().keySet()) {
            FollowerProgress session = followers.of(voter);
            if (session == null || !followers.isVoter(session)) {
                return;
            }
            lowest = Math.min(lowest, requestOf(voter));
        }
        Configuration raised = new Configuration(earlier.formation(), earlier.voters(), lowest);
        Broadcast.propose(context, followers, LeaderRecords.configuration(context, raised));
    }

    /** Returns a clause that says why the limit cannot rise, or null if this peer knows no reason. */
    public @Nullable String obstacle() {
        for (Links.Link link : context.links.all()) {
            if (link.payloadRequest == UNKNOWN) {
                return "peer " + link.peer + " runs 0.3.0 or earlier, or its transport carries no notes";
            }
        }
        for (PeerId voter : context.membership().ids()) {
            int request = requestOf(voter);
            if (request <= context.payloadBytesMax()) {
                return "voter " + voter + (request == UNKNOWN ? " is not connected" : " sets no higher limit");
            }
        }
        if (held) {
            return "a voter holds the upgrade back";
        }
        if (context.soleVoterGuard.isRestored() && context.settings.voters().size() > 1) {
            // Another configuration would hide the restore from that guard, which watches the other listed peers.
            return "the cluster was restored from a backup and its other listed peers are not voters yet";
        }
        return context.protocolNanos
                        < context.settings.identity().bootstrapWait().toNanos()
                ? "running observers may not have connected yet"
                : null;
    }

    private int requestOf(PeerId peer) {
        if (peer.equals(context.self)) {
            return ownRequest;
        }
        Links.Link link = context.links.to(peer);
        return link == null ? UNKNOWN : link.payloadRequest;
    }
}
