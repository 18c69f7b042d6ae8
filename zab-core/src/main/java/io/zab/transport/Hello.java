package io.zab.transport;

import io.zab.PeerId;
import io.zab.message.FormationId;
import io.zab.message.Opening;
import java.time.Duration;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The identity and settings that a peer sends in the handshake of a link.
 *
 * @param cluster the cluster's name
 * @param voters the peer ids that the sender was configured with
 * @param peer the sender's id
 * @param opening the sender's process and data directory, with the state that the process found at startup
 * @param formation the cluster identity in the sender's log, or null if it has none yet
 * @param payloadBytesMax the sender's payload limit
 * @param heartbeat the sender's heartbeat interval; a mismatch causes only a warning
 * @param followerTimeout the sender's follower timeout; a mismatch causes only a warning
 */
public record Hello(
        String cluster,
        SortedSet<PeerId> voters,
        PeerId peer,
        Opening opening,
        @Nullable FormationId formation,
        int payloadBytesMax,
        Duration heartbeat,
        Duration followerTimeout) {
    /**
     * Checks whether two peers may be linked. Every transport must call this on both sides before a link is up.
     *
     * @param mine this peer's hello
     * @param theirs the other peer's hello
     * @return null if they may be linked; otherwise the reason, which names peers by id because both sides log it
     */
    public static @Nullable String whyNotLinked(Hello mine, Hello theirs) {
        String here = "peer " + mine.peer;
        String there = "peer " + theirs.peer;
        if (!mine.cluster.equals(theirs.cluster)) {
            return there + " belongs to cluster \"" + theirs.cluster + "\", but " + here + " belongs to \""
                    + mine.cluster + "\". Correct cluster(...) or the address";
        }
        if (theirs.peer.equals(mine.peer)) {
            return "both peers have the id " + mine.peer
                    + ". Two peers must never share an id: correct id(...) or the address";
        }
        if (!mine.voters.contains(theirs.peer)) {
            return there + " is not among the peers that " + here + " was configured with, " + mine.voters
                    + ". Correct peers(...) or id(...)";
        }
        if (!mine.voters.equals(theirs.voters)) {
            return there + " was configured with peers " + theirs.voters + ", but " + here + " with " + mine.voters
                    + ". Give every peer the same ids in peers(...)";
        }
        if (mine.payloadBytesMax != theirs.payloadBytesMax) {
            return there + " has a payload limit of " + theirs.payloadBytesMax + " bytes, but " + here + " has "
                    + mine.payloadBytesMax + ". Give every peer the same payloadBytesMax(...)";
        }
        if (mine.formation != null && theirs.formation != null && !mine.formation.equals(theirs.formation)) {
            return "the data of " + there + " belongs to formation " + theirs.formation + ", but the data of " + here
                    + " belongs to "
                    + mine.formation + ": two clusters were formed under the name \"" + mine.cluster
                    + "\". Decide which cluster to keep, and delete the data directories of the other";
        }
        return null;
    }
}
