package io.zab.protocol.state;

import io.zab.PeerId;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.protocol.PayloadLimit;
import io.zab.protocol.WriteRequest;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the payload limit of a new cluster, and raises that of a running one (rule B12). Each process requests a limit,
 * or 0 if it takes the cluster's. A request is dropped with its link, because the next process may have other settings.
 */
public final class PayloadAgreement implements PayloadLimit {
    /** The request of a peer that has sent none, and so may be unable to follow a change. */
    static final int UNKNOWN = -1;

    private final PeerContext context;
    private int ownRequest;
    private int admitted;
    private boolean held;

    PayloadAgreement(PeerContext context) {
        this.context = context;
    }

    @Override
    public int current() {
        return context.payloadBytesMax();
    }

    @Override
    public void request(int bytes) {
        ownRequest = bytes;
    }

    @Override
    public void hold(boolean isHeld) {
        held = isHeld;
    }

    @Override
    public void admitUpTo(int bytes) {
        admitted = bytes;
    }

    @Override
    public void onRequest(PeerId from, long number, int bytes) {
        Links.Link link = context.links.to(from);
        if (link != null && link.number == number && bytes >= 0 && bytes <= BYTES_MAX) {
            link.payloadRequest = bytes;
        }
    }

    /** The founders' highest request, or else the default. */
    public int forBootstrap() {
        int highest = ownRequest;
        for (Links.Link link : context.links.listening()) {
            if (context.membership().hasVoterId(link.peer)) {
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

    /**
     * Returns a configuration with the lowest request of the voters, or null unless that is a rise.
     *
     * @param isVotingFollower whether a peer follows this leader with the directory that the log registers
     */
    public @Nullable Configuration agreedRise(Predicate<PeerId> isVotingFollower) {
        ConfigurationEntry newest = context.history.newestConfiguration();
        Configuration earlier = newest.configuration();
        if (ownRequest <= earlier.payloadBytesMax()
                || !context.history.isSealCommitted(newest)
                || !context.isVoter()
                || obstacle() != null) {
            return null;
        }
        int lowest = ownRequest;
        for (PeerId voter : earlier.voters().keySet()) {
            if (!isVotingFollower.test(voter)) {
                return null;
            }
            lowest = Math.min(lowest, requestOf(voter));
        }
        return new Configuration(earlier.formation(), earlier.voters(), lowest);
    }

    @Override
    public @Nullable String obstacle() {
        for (Links.Link link : context.links.all()) {
            if (link.payloadRequest == UNKNOWN) {
                return "peer " + link.peer + " has not stated its limit. Its transport may carry no notes";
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
        return context.protocolNanos()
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
