package io.zab.protocol.leader;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.message.Configuration;
import io.zab.message.FormationId;
import io.zab.message.Message;
import io.zab.message.StorageId;
import io.zab.protocol.Mark;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.state.Transition;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Bootstraps a new cluster (rules B2 to B4). The leader's epoch record lists every voter and its data directory. Once
 * all voters have acknowledged it, the leader appends a seal. From then on a majority is a quorum.
 */
final class LeaderBootstrap {
    private static final String SALVAGE = "Stop the peers, run \"zab salvage\" (Backups.salvageUpTo) on each quarantine"
            + " folder, and restore the backup that reaches furthest.";

    private final PeerContext context;
    private final Followers followers;

    LeaderBootstrap(PeerContext context, Followers followers) {
        this.context = context;
        this.followers = followers;
    }

    /** Steps down unless the peers that have joined may bootstrap the cluster. */
    Transition check() {
        String obstacle = context.bootstrapGuard.obstacle();
        if (obstacle != null) {
            // The obstacle itself bars another attempt. A suspension would outlast it, because it tracks only voters.
            return Transition.look(Reason.FORMING_REFUSED, obstacle);
        }
        // An adoption may have truncated the seal that let observers join.
        for (FollowerProgress follower : followers.copy()) {
            if (followers.isObserver(follower)) {
                followers.end(follower, Message.Rejection.RETRY, "the cluster is not bootstrapped yet");
            }
        }
        if (!context.membership().isQuorum(followers.peers())) {
            return Transition.look(
                    Reason.VOTERS_LEFT,
                    "bootstrapping a cluster needs all voters, but only " + followers.peers() + " have joined");
        }
        if (context.membership().isUnconfigured()
                && !peersReplacingCorruptData().isEmpty()) {
            return reject("the data directories of peers " + peersReplacingCorruptData()
                    + " were corrupt or rolled back, their files were quarantined, and no other peer has data. "
                    + "If this cluster has served before, bootstrapping it again would lose all acknowledged "
                    + "writes. " + SALVAGE + " Or restore intact directories on a majority of the peers. Only to "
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
                        + "acknowledged writes. "
                        + (peersReplacingCorruptData().isEmpty() ? "Stop the peers and" : SALVAGE + " Or")
                        + " restore intact directories on a majority of the peers. Only to start over without that data, delete the data directories of all peers and "
                        + "start them again");
    }

    private Transition reject(String reason) {
        context.election.suspend(reason, followers.peers());
        return Transition.look(Reason.FORMING_REFUSED, reason);
    }

    /**
     * The peers whose empty directories replace corrupt or rolled-back ones (rules B8, B9). The quarantined files may
     * be all that is left of a cluster that has served, and no connected peer can rule that out.
     */
    private TreeSet<PeerId> peersReplacingCorruptData() {
        TreeSet<PeerId> found = new TreeSet<>();
        for (FollowerProgress follower : followers.all()) {
            if (follower.replacesCorrupt) {
                found.add(follower.peer);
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
        followers.all().forEach(follower -> voters.put(follower.peer, follower.storage));
        return new Configuration(clusterId, voters, context.payloadLimit.forBootstrap());
    }
}
