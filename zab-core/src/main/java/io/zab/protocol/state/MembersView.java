package io.zab.protocol.state;

import io.zab.PeerId;
import io.zab.message.ConfigurationEntry;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.history.History;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/** Derives {@link PeerMembers} from the log and the links. Quorums do not depend on it. */
public final class MembersView {
    private static final SortedSet<PeerId> NO_PEERS = Collections.emptySortedSet();

    private MembersView() {}

    public static PeerMembers of(PeerContext context) {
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
