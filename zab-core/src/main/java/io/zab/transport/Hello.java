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
 * @param voters the peer ids in the sender's {@code peers(...)}; they include the sender unless it is dial-only
 * @param peer the sender's id
 * @param opening the sender's process and data directory, with the state that the process found at startup
 * @param formation the cluster identity in the sender's log, or else the one that it is pinned to, or null
 * @param payloadBytesMax the cluster's payload limit as far as the sender knows it, which may rise while a link is up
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
    /** Returns whether the sender listens for connections. A peer that is not in its own list is dial-only. */
    public boolean listens() {
        return voters.contains(peer);
    }

    /**
     * Returns whether the sender is dial-only and {@code other} knows a listening peer with the sender's id. The
     * sender's transport then calls {@link LinkListener#idInUse}.
     */
    public boolean collidesWith(Hello other) {
        return !listens() && other.voters.contains(peer);
    }

    /** Returns whether the sender has the cluster name of {@code other}, and a cluster identity that it lacks. */
    public boolean isForeignTo(Hello other) {
        return cluster.equals(other.cluster) && formation != null && !formation.equals(other.formation);
    }

    /**
     * Checks whether two peers may be linked at feature level 1.
     *
     * @param mine this peer's hello
     * @param theirs the other peer's hello
     * @return null if they may be linked; otherwise the reason, which names peers by id because both sides log it
     */
    public static @Nullable String whyNotLinked(Hello mine, Hello theirs) {
        return whyNotLinked(mine, theirs, 1);
    }

    /**
     * Checks whether two peers may be linked. Every transport must call this on both sides before a link is up.
     *
     * @param mine this peer's hello
     * @param theirs the other peer's hello
     * @param level the link's feature level, which is the lower of the two peers' levels
     * @return null if they may be linked; otherwise the reason, which names peers by id because both sides log it
     */
    public static @Nullable String whyNotLinked(Hello mine, Hello theirs, int level) {
        String here = "peer " + mine.peer;
        String there = "peer " + theirs.peer;
        if (!mine.cluster.equals(theirs.cluster)) {
            return there + " belongs to cluster \"" + theirs.cluster + "\", but " + here + " belongs to \""
                    + mine.cluster + "\". Correct the address, or " + adviseOnNames(mine, theirs);
        }
        if (theirs.peer.equals(mine.peer)) {
            return "both peers have the id " + mine.peer
                    + ". Two peers must never share an id: correct id(...) or the address";
        }
        String lists = level == 1 ? compareFixedLists(mine, theirs) : compareDynamicLists(mine, theirs);
        if (lists != null) {
            return lists;
        }
        if (mine.formation != null && theirs.formation != null && !mine.formation.equals(theirs.formation)) {
            return there + " has the cluster id " + theirs.formation + ", but " + here + " has " + mine.formation
                    + ": two clusters were formed under the name \"" + mine.cluster
                    + "\". Correct the address or clusterId(...), or decide which cluster to keep and delete the data"
                    + " directories of the other";
        }
        return null;
    }

    /** Only an empty node can take another name, because a data directory records it. */
    private static String adviseOnNames(Hello mine, Hello theirs) {
        String renameTheirs = "peer " + theirs.peer + " cluster(\"" + mine.cluster + "\")";
        String renameMine = "peer " + mine.peer + " cluster(\"" + theirs.cluster + "\")";
        if (mine.formation != null && theirs.formation != null) {
            return "decide which of the two clusters to keep, and stop the nodes of the other";
        }
        if (mine.formation != null) {
            return "give " + renameTheirs;
        }
        return "give " + (theirs.formation != null ? renameMine : renameTheirs + " or " + renameMine);
    }

    private static @Nullable String compareFixedLists(Hello mine, Hello theirs) {
        if (mine.listens() != theirs.listens()) {
            Hello observer = mine.listens() ? theirs : mine;
            Hello listening = mine.listens() ? mine : theirs;
            return "node " + observer.peer + " is an observer, but node " + listening.peer
                    + " has fixed voters, which admit none. Restart every voter without fixedVoters()";
        }
        String dynamic = ". To change the voters, first restart every node without fixedVoters()";
        if (!mine.voters.contains(theirs.peer)) {
            return "peer " + theirs.peer + " is not among the peers that peer " + mine.peer + " was configured with, "
                    + mine.voters + ". Correct peers(...) or id(...)" + dynamic;
        }
        return mine.voters.equals(theirs.voters) ? null : describeLists(mine, theirs) + dynamic;
    }

    /** Once either peer has a history, the log decides who votes, and the lists are only address books. */
    private static @Nullable String compareDynamicLists(Hello mine, Hello theirs) {
        if (!mine.listens() && !theirs.listens()) {
            return "peers " + mine.peer + " and " + theirs.peer + " are both observers. List only voters in peers(...)";
        }
        if (mine.collidesWith(theirs) || theirs.collidesWith(mine)) {
            Hello observer = mine.listens() ? theirs : mine;
            Hello listening = mine.listens() ? mine : theirs;
            return "observer " + observer.peer + " has an id that peer " + listening.peer
                    + " lists in peers(...). Give the observer another id(...), or none";
        }
        boolean founders = mine.listens() && theirs.listens() && mine.formation == null && theirs.formation == null;
        return founders && !mine.voters.equals(theirs.voters) ? describeLists(mine, theirs) : null;
    }

    private static String describeLists(Hello mine, Hello theirs) {
        return "peer " + theirs.peer + " was configured with peers " + theirs.voters + ", but peer " + mine.peer
                + " with " + mine.voters + ". Give every peer the same ids in peers(...)";
    }
}
