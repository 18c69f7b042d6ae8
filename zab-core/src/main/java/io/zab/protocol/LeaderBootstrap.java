package io.zab.protocol;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.message.Configuration;
import io.zab.message.FormationId;
import io.zab.message.StorageId;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * What a leader does to form a cluster (rules B2 to B4): its epoch record carries who votes and with which directory; all voters acknowledge that, and a
 * seal behind it says so. From the seal on majorities suffice.
 */
final class LeaderBootstrap {
    private final PeerContext context;
    private final LeaderSessions sessions;

    LeaderBootstrap(PeerContext context, LeaderSessions sessions) {
        this.context = context;
        this.sessions = sessions;
    }

    /** Whether the cluster can be formed by those who are here. */
    Transition check() {
        if (!context.membership().isQuorum(sessions.peers())) {
            return Transition.look(
                    context,
                    Reason.VOTERS_LEFT,
                    "bootstrapping a cluster needs all voters, but only " + sessions.peers() + " have joined");
        }
        if (context.membership().virgin() && !peersReplacingCorruptData().isEmpty()) {
            return reject("the data directories of peers " + peersReplacingCorruptData()
                    + " were corrupt or rolled back, their files were quarantined, and no other peer has data. "
                    + "If this cluster has served before, bootstrapping it again would lose all acknowledged "
                    + "writes. Stop the peers and restore intact directories on a majority of them. Or, to "
                    + "start over without that data, delete the data directories of peers "
                    + peersReplacingCorruptData() + ", including the quarantine folders, and start them again");
        }
        // Of the directories in an earlier forming record a majority must still be there (rule B3).
        Configuration earlier = context.membership().newest();
        long bound = sessions.all().stream().filter(sessions::counts).count();
        return earlier == null || 2 * bound > earlier.voters().size()
                ? Transition.STAY
                : reject("at least half of the data directories that bootstrapped this cluster, " + earlier.voters()
                        + ", are missing. If the cluster has served before, they may hold the only copies of "
                        + "acknowledged writes. Stop the peers and restore intact directories on a majority of "
                        + "them. Or, to start over without that data, delete the data directories of all peers and "
                        + "start them again");
    }

    private Transition reject(String why) {
        context.election.suspend(why, sessions.peers());
        return Transition.look(context, Reason.FORMING_REFUSED, why);
    }

    /**
     * Those whose empty directories were made in place of damaged ones, or of ones that were older than they had been (rules B8, B9). What stood in those may be all that there is of a cluster that has served; nobody
     * who is here knows better.
     */
    private TreeSet<PeerId> peersReplacingCorruptData() {
        TreeSet<PeerId> found = new TreeSet<>();
        for (FollowerProgress session : sessions.all()) {
            if (session.replacesDamaged) {
                found.add(session.peer);
            }
        }
        return found;
    }

    /** The configuration of those who are here: each forming epoch record carries it anew and replaces the earlier one (rule B3). */
    Configuration configuration() {
        Configuration earlier = context.membership().newest();
        if (earlier != null) {
            context.effects.mark(Mark.FORMING_RESUMED);
        }
        FormationId formation = earlier != null
                ? earlier.formation()
                : new FormationId(new UUID(context.random.nextLong(), context.random.nextLong()));
        TreeMap<PeerId, StorageId> voters = new TreeMap<>();
        sessions.all().forEach(session -> voters.put(session.peer, session.storage));
        return new Configuration(formation, voters, context.settings.payloadBytesMax());
    }
}
