package io.zab.protocol;

import io.zab.PeerId;
import java.util.Collections;
import java.util.SortedSet;

/**
 * The members of the cluster as one peer sees them. The sets are unmodifiable.
 *
 * @param voters the voters of the newest configuration whose seal is known to be committed; the listed voters until the
 *     cluster is bootstrapped
 * @param pendingVoters all voters of a change that is in the log but not known to be complete; otherwise empty
 * @param observers the connected peers that are in neither set, and this peer if it is in neither
 * @param level the lowest feature level of this peer and the connected voters
 */
public record PeerMembers(
        SortedSet<PeerId> voters, SortedSet<PeerId> pendingVoters, SortedSet<PeerId> observers, int level) {
    private static final SortedSet<PeerId> NO_PEERS = Collections.emptySortedSet();

    /** The view of a peer that has not started. */
    public static final PeerMembers UNKNOWN = new PeerMembers(NO_PEERS, NO_PEERS, NO_PEERS, 1);
}
