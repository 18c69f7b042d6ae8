package io.zab.protocol;

import io.zab.PeerId;
import io.zab.message.ConfigurationEntry;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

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

    static PeerMembers of(PeerContext context) {
        SortedSet<PeerId> voters = context.settings.voters();
        SortedSet<PeerId> pending = NO_PEERS;
        if (context.membership().formed()) {
            voters = new TreeSet<>(
                    settled(context.history).configuration().voters().keySet());
            SortedSet<PeerId> newest = context.membership().newestVoters();
            pending = newest.equals(voters) ? NO_PEERS : newest;
        }
        TreeSet<PeerId> observers = context.links.peers();
        observers.add(context.self);
        observers.removeAll(voters);
        observers.removeAll(pending);
        return new PeerMembers(
                Collections.unmodifiableSortedSet(voters),
                Collections.unmodifiableSortedSet(pending),
                Collections.unmodifiableSortedSet(observers),
                context.levelOneVoters().isEmpty() ? context.settings.level() : 1);
    }

    /** The newest configuration with a committed seal. If the commit point is too old, the oldest one with a seal. */
    private static ConfigurationEntry settled(History history) {
        ConfigurationEntry settled = null;
        for (ConfigurationEntry entry : history.configurations()) {
            if (settled == null ? entry.sealed() : history.isSealCommitted(entry)) {
                settled = entry;
            }
        }
        return settled == null ? history.newestConfiguration() : settled;
    }
}
