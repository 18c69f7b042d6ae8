package example.shards;

import io.zab.Members;
import io.zab.NodeStatus;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the shards vote and lead. Only the catalog follows the peer list, and the shards follow the catalog's voters.
 * So the processes agree on a new shard's voters even while their lists differ.
 *
 * @param voters the catalog's voters
 * @param peers the list for a shard's node. It has the addresses that the voters have announced to the catalog
 * @param listed this process's own peer list
 */
record Placement(PeerId self, SortedSet<PeerId> voters, List<PeerAddress> peers, List<PeerAddress> listed) {
    private static final Logger LOG = LoggerFactory.getLogger(Placement.class);

    static Placement of(ZabNode catalog, List<PeerAddress> listed) {
        PeerId self = catalog.status().id();
        SortedSet<PeerId> voters = catalog.admin().members().voters();
        Map<PeerId, PeerAddress> addresses = new TreeMap<>(catalog.admin().addresses());
        addresses.keySet().retainAll(voters);
        for (PeerAddress address : listed) {
            if (address.peer().equals(self)) {
                addresses.put(self, address);
            } else if (!voters.contains(self)) {
                addresses.putIfAbsent(address.peer(), address); // It may become a voter together with this process.
            }
        }
        return new Placement(self, voters, List.copyOf(addresses.values()), listed);
    }

    /** Lets this process found a shard only if it is a voter and knows all others, so that each shard forms once. */
    ZabNodeBuilder configure(ZabNodeBuilder builder, int number) {
        boolean founder = voters.contains(self) && peers.size() == voters.size();
        return (founder ? builder : builder.joinOnly()).priority(isHome(number) ? 1 : 0);
    }

    private boolean isHome(int number) {
        return List.copyOf(voters).get(number % voters.size()).equals(self);
    }

    /** Requests the next change that a shard needs. The next call repeats a request that has failed. */
    void adjust(ZabNode node, int number) {
        NodeStatus status = node.status();
        Members members = node.admin().members();
        if (!status.ready() || !members.pendingVoters().isEmpty()) {
            return;
        }
        if (members.voters().equals(voters)) {
            // A priority counts only in an election, so a restarted process must take back its share of the leaders.
            boolean fit = !status.diskLow() && node.admin().poorLinks().isEmpty();
            if (isHome(number) && fit && status.role() == Role.FOLLOWING) {
                node.moveLeadership(self);
            }
        } else if (requestsChange(members.voters(), status.leader())) {
            // Each start takes a shard's list from the catalog, so no setting can be outdated.
            VoterChange change = change(members.voters(), voters).settingsUpdated();
            node.admin().change(change, Duration.ofSeconds(4)).exceptionally(e -> {
                LOG.warn("The voters of {} are not {} yet: {}", status.cluster(), voters, e.getMessage());
                return null;
            });
        }
    }

    /**
     * A shard keeps a voter that this process still lists, because the catalog may have yet to add it. A process that
     * is being removed still lists itself, so the others request the change if it leads.
     */
    boolean requestsChange(Set<PeerId> shardVoters, PeerId leader) {
        return (self.equals(leader) || (leader != null && !voters.contains(leader)))
                && listed.stream()
                        .map(PeerAddress::peer)
                        .noneMatch(id -> shardVoters.contains(id) && !voters.contains(id));
    }

    static VoterChange change(Collection<PeerId> from, Collection<PeerId> to) {
        return VoterChange.create().add(without(to, from)).remove(without(from, to));
    }

    private static int[] without(Collection<PeerId> all, Collection<PeerId> excluded) {
        return all.stream()
                .filter(id -> !excluded.contains(id))
                .mapToInt(PeerId::value)
                .toArray();
    }
}
