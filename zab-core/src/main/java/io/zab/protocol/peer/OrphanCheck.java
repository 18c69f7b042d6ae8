package io.zab.protocol.peer;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.message.ClusterClaim;
import io.zab.protocol.ForeignNode;
import io.zab.protocol.state.Links;
import io.zab.protocol.state.PeerContext;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the voters of a stateless observer were reinstalled or restored (rule O6). Such an observer can never follow
 * again, and its data keeps empty voters from a bootstrap. Voters that are merely down are no evidence.
 */
final class OrphanCheck {
    /** The surviving voters have this many follower timeouts to connect. */
    private static final int GRACE_TIMEOUTS = 5;

    private final PeerContext context;

    /** The known peers that serve another cluster. */
    private final TreeSet<PeerId> foreign = new TreeSet<>();

    private long unsuspectedAt;

    OrphanCheck(PeerContext context) {
        this.context = context;
    }

    void onForeignNode(ForeignNode node) {
        ClusterClaim claim = node.claim();
        if (claim != null && claim.serving() && isKnown(node.peer())) {
            foreign.add(node.peer());
        }
    }

    private boolean isKnown(PeerId peer) {
        return context.settings.voters().contains(peer) || context.membership().hasVoterId(peer);
    }

    /** Returns why the observer must stop, or null. */
    @Nullable
    String afterRound(Role role) {
        boolean leaderless = role == Role.LOOKING && context.clusterId() != null;
        if (!leaderless) {
            foreign.clear();
        }
        String evidence = leaderless ? evidence() : null;
        unsuspectedAt = evidence == null ? context.protocolNanos() : unsuspectedAt;
        return context.protocolNanos() - unsuspectedAt
                        < GRACE_TIMEOUTS
                                * context.settings.timings().followerTimeout().toNanos()
                ? null
                : "this observer holds the state of cluster id " + context.clusterId() + ", but " + evidence
                        + ". Start it again, and it joins the cluster that they run";
    }

    private @Nullable String evidence() {
        TreeSet<PeerId> empty = new TreeSet<>();
        boolean survivor = false;
        for (Links.Link link : context.links.listening()) {
            foreign.remove(link.peer);
            survivor |= link.hasData();
            if (link.latest() != null && !link.hasData()) {
                empty.add(link.peer);
            }
        }
        if (!foreign.isEmpty() && (!survivor || leaveNoQuorum(foreign))) {
            return "peers " + foreign + " serve another cluster with the same name";
        }
        boolean founders = context.links.listening().stream().anyMatch(link -> empty.containsAll(link.listed));
        return !survivor && (founders || leaveNoQuorum(empty))
                ? "peers " + empty + " have started with empty data directories"
                : null;
    }

    private boolean leaveNoQuorum(Set<PeerId> replaced) {
        TreeSet<PeerId> rest = new TreeSet<>(context.membership().ids());
        rest.removeAll(replaced);
        return !context.membership().isQuorum(rest);
    }
}
