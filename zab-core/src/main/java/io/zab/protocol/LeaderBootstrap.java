package io.zab.protocol;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.message.Configuration;
import io.zab.message.FormationId;
import io.zab.message.Message;
import io.zab.message.StorageId;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Bootstraps a new cluster (rules B2 to B4). The leader's epoch record lists every voter and its data directory. Once
 * all voters have acknowledged it, the leader appends a seal. From then on a majority is a quorum.
 */
final class LeaderBootstrap {
    private final PeerContext context;
    private final Followers followers;

    LeaderBootstrap(PeerContext context, Followers followers) {
        this.context = context;
        this.followers = followers;
    }

    /** Why this peer must not bootstrap a cluster (rules B3.7 and B11), or null. */
    static @Nullable String obstacle(PeerContext context) {
        if (context.membership().formed()) {
            return null;
        }
        SortedSet<PeerId> listed = context.settings.voters();
        for (Links.Link link : context.links.all()) {
            boolean founder = link.listens && listed.contains(link.peer);
            if (founder && !link.listed.equals(listed)) {
                return otherListReason(context, link);
            }
            if (!founder && link.hasData() && context.membership().isUnconfigured()) {
                return "peer " + link.peer + " holds the data of an existing cluster, so this empty peer does not "
                        + "bootstrap a new one. Start the voters of that cluster, or recover it from that data. To "
                        + "start over without the data, stop peer " + link.peer + " and delete its data directory";
            }
        }
        return context.bootstrapGuard.reason();
    }

    /** Why this peer, if it has no seal yet, cannot bootstrap a cluster together with that one; otherwise null. */
    static @Nullable String otherListReason(PeerContext context, Links.Link link) {
        return context.membership().formed() || link.listens && link.listed.equals(context.settings.voters())
                ? null
                : "peer " + link.peer + " lists " + link.listed + " in peers(...), but peer " + context.self + " lists "
                        + context.settings.voters() + ", and only peers with equal lists bootstrap a cluster together";
    }

    /** Steps down unless the peers that have joined may bootstrap the cluster. */
    Transition check() {
        String obstacle = obstacle(context);
        if (obstacle != null) {
            // The obstacle itself bars another attempt. A suspension would outlast it, because it tracks only voters.
            return Transition.look(context, Reason.FORMING_REFUSED, obstacle);
        }
        // An adoption may have truncated the seal that let observers join.
        for (FollowerProgress session : followers.copy()) {
            if (followers.isObserver(session)) {
                followers.end(session, Message.Rejection.RETRY, "the cluster is not bootstrapped yet");
            }
        }
        if (!context.membership().isQuorum(followers.peers())) {
            return Transition.look(
                    context,
                    Reason.VOTERS_LEFT,
                    "bootstrapping a cluster needs all voters, but only " + followers.peers() + " have joined");
        }
        if (context.membership().isUnconfigured()
                && !peersReplacingCorruptData().isEmpty()) {
            return reject("the data directories of peers " + peersReplacingCorruptData()
                    + " were corrupt or rolled back, their files were quarantined, and no other peer has data. "
                    + "If this cluster has served before, bootstrapping it again would lose all acknowledged "
                    + "writes. Stop the peers and restore intact directories on a majority of them. Or, to "
                    + "start over without that data, delete the data directories of peers "
                    + peersReplacingCorruptData() + ", including the quarantine folders, and start them again");
        }
        // A majority of the directories in an earlier bootstrap record must still be present (rule B3).
        Configuration earlier = context.membership().newest();
        long bound = followers.all().stream().filter(followers::isVoter).count();
        return earlier == null || 2 * bound > earlier.voters().size()
                ? Transition.STAY
                : reject("at least half of the data directories that bootstrapped this cluster, " + earlier.voters()
                        + ", are missing. If the cluster has served before, they may hold the only copies of "
                        + "acknowledged writes. Stop the peers and restore intact directories on a majority of "
                        + "them. Or, to start over without that data, delete the data directories of all peers and "
                        + "start them again");
    }

    private Transition reject(String reason) {
        context.election.suspend(reason, followers.peers());
        return Transition.look(context, Reason.FORMING_REFUSED, reason);
    }

    /**
     * The peers whose empty directories replace corrupt or rolled-back ones (rules B8, B9). The quarantined files may
     * be all that is left of a cluster that has served, and no connected peer can rule that out.
     */
    private TreeSet<PeerId> peersReplacingCorruptData() {
        TreeSet<PeerId> found = new TreeSet<>();
        for (FollowerProgress session : followers.all()) {
            if (session.replacesCorrupt) {
                found.add(session.peer);
            }
        }
        return found;
    }

    /** A configuration of the peers that have joined. Each bootstrap attempt replaces the previous one (rule B3). */
    Configuration configuration() {
        Configuration earlier = context.membership().newest();
        if (earlier != null) {
            context.effects.mark(Mark.BOOTSTRAP_RESUMED);
        }
        FormationId clusterId = earlier != null
                ? earlier.formation()
                : new FormationId(new UUID(context.random.nextLong(), context.random.nextLong()));
        TreeMap<PeerId, StorageId> voters = new TreeMap<>();
        followers.all().forEach(session -> voters.put(session.peer, session.storage));
        return new Configuration(clusterId, voters, context.payloadLimit.forBootstrap());
    }
}
