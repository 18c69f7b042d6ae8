package io.zab.protocol;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.FormationId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a peer at one moment.
 *
 * @param role the current role
 * @param leader the leader it follows, itself if it leads, or null while looking
 * @param epoch the epoch of the role, or 0 if there is none
 * @param established whether it is an established leader or an up-to-date follower
 * @param promisedEpoch the accepted epoch
 * @param last the last zxid in the log
 * @param durable the last durable zxid
 * @param committed the last zxid known to be committed
 * @param applied the last zxid that the application has applied
 * @param ready whether it serves requests: it is up to date and has applied the resend barrier and its registration
 *     record (rule A1)
 * @param voter whether it is a voting member according to its own log (rule B5)
 * @param bootstrapped whether the cluster is bootstrapped, that is, the log holds a seal
 * @param clusterId the cluster identity in the log, or null
 * @param requests the number of unfinished application requests
 * @param reads the number of unfinished application reads
 * @param peers the other peers that an active configuration lists, or the other listed peers before bootstrap
 * @param notReadyReason why it is not ready, or null if it is ready
 * @param members the voters and observers
 */
public record PeerStatus(
        Role role,
        @Nullable PeerId leader,
        long epoch,
        boolean established,
        long promisedEpoch,
        Zxid last,
        Zxid durable,
        Zxid committed,
        Zxid applied,
        boolean ready,
        boolean voter,
        boolean bootstrapped,
        @Nullable FormationId clusterId,
        int requests,
        int reads,
        List<Other> peers,
        @Nullable String notReadyReason,
        PeerMembers members) {
    /** Returns a copy that is not ready, for a reason outside the protocol. */
    public PeerStatus unready(String reason) {
        return with(role, /* isReady= */ false, reason, peers);
    }

    /** Returns a copy for a peer that is about to start, which would otherwise report that it is stopped. */
    public PeerStatus starting() {
        return with(Role.LOOKING, /* isReady= */ false, "it has just started", peers);
    }

    /** Returns a copy with a newer state of the other voters. */
    public PeerStatus withPeers(List<Other> others) {
        return with(role, ready, notReadyReason, others);
    }

    private PeerStatus with(Role reported, boolean isReady, @Nullable String reason, List<Other> others) {
        return new PeerStatus(
                reported,
                leader,
                epoch,
                established,
                promisedEpoch,
                last,
                durable,
                committed,
                applied,
                isReady,
                voter,
                bootstrapped,
                clusterId,
                requests,
                reads,
                others,
                reason,
                members);
    }

    /**
     * Another peer as seen from this one.
     *
     * @param peer its id
     * @param connected whether a link to it is up
     * @param silentNanos the time since it was last heard from, or -1 if there is no link
     * @param acknowledged on a leader, the last zxid it has acknowledged as durable; null if it has no session
     * @param voter on a leader, whether the directory of its session, or else of its link, is a voting member; true if
     *     it has neither
     * @param upToDate on a leader, whether it has been sent {@code UpToDate}
     * @param diskWaitNanos the age of its oldest pending disk operation as last reported in this session, or -1 if it
     *     has no session with this peer
     */
    public record Other(
            PeerId peer,
            boolean connected,
            long silentNanos,
            @Nullable Zxid acknowledged,
            boolean voter,
            boolean upToDate,
            long diskWaitNanos) {}
}
