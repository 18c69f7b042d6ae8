package io.zab.protocol.leader;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.StorageId;
import io.zab.protocol.Mark;
import io.zab.protocol.state.PeerContext;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Promotes learners to voting members (rule B7). A peer whose disk was wiped or replaced joins as a learner. Once it
 * has caught up, the leader registers its new storage id in a configuration. Learners are promoted one at a time:
 *
 * <pre>
 *   learner holds (e,0) ──▶ configuration appended ──▶ committed without the learner ──▶ seal appended
 * </pre>
 *
 * <p>The learner cannot help commit its own promotion, because the old configuration stays active until then (rule B5).
 * This leader treats it as a voting member from the commit on. The seal records the commit for later readers of the
 * log. This class also seals the configurations of {@link LeaderChanges}.
 */
final class LearnerPromotion {
    private final PeerContext context;
    private final Followers followers;
    private final Zxid epochRecord;
    /** The peers that this leader has promoted. */
    private final TreeSet<PeerId> promoted = new TreeSet<>();

    private @Nullable PeerId lastPromoted;

    LearnerPromotion(PeerContext context, Followers followers, long epoch) {
        this.context = context;
        this.followers = followers;
        this.epochRecord = Zxid.of(epoch, 0);
    }

    /** Takes the next step, if one is due. An established leader calls this once per full round. */
    void advance() {
        ConfigurationEntry newest = context.history.newestConfiguration();
        if (newest.sealed()) {
            FollowerProgress learner = isHeldByLastPromoted(newest) ? nextLearner() : null;
            if (learner != null && isQuorumHere()) {
                promote(learner, newest.configuration());
            }
        } else if (!newest.zxid().isAfter(context.history.committed())) {
            // A configuration inherited from the previous leader was committed with this epoch record and is sealed
            // too.
            boolean own = newest.zxid().epoch() == epochRecord.epoch();
            context.effects.mark(own ? Mark.PROMOTED : Mark.PROMOTION_INHERITED);
            Broadcast.propose(context, followers, LeaderRecords.seal(context, newest.zxid()));
        }
    }

    /** Whether the newest configuration is not yet sealed. */
    boolean isPending() {
        return !context.history.newestConfiguration().sealed();
    }

    /**
     * Whether the next promotion may start. The last promoted peer must first hold its seal, unless it has left or its
     * disk is stalled.
     */
    private boolean isHeldByLastPromoted(ConfigurationEntry newest) {
        FollowerProgress last = lastPromoted == null ? null : followers.of(lastPromoted);
        return last == null
                || !followers.isVoter(last)
                || last.diskWaitNanos > context.settings.timings().diskStall().toNanos()
                || newest.sealedAt() == null
                || !last.match.isBefore(newest.sealedAt());
    }

    /**
     * Whether the voting members with sessions are a quorum. Without one, a new configuration would stay pending, and
     * neither the learner's new directory nor its old one, if an operator brought it back, could vote.
     */
    private boolean isQuorumHere() {
        TreeSet<PeerId> here = new TreeSet<>();
        for (FollowerProgress follower : followers.active()) {
            if (followers.isVoter(follower)) {
                here.add(follower.peer);
            }
        }
        return context.membership().isQuorum(here);
    }

    /**
     * A learner that holds the epoch record, and thus everything committed in earlier epochs; null if there is none.
     * An observer becomes a voter only on request (rule M3).
     */
    private @Nullable FollowerProgress nextLearner() {
        for (FollowerProgress follower : followers.active()) {
            if (!followers.isObserver(follower)
                    && !followers.isVoter(follower)
                    && !follower.match.isBefore(epochRecord)) {
                return follower;
            }
        }
        return null;
    }

    private void promote(FollowerProgress learner, Configuration earlier) {
        if (!promoted.add(learner.peer)) {
            context.effects.mark(Mark.PROMOTED_AGAIN);
        }
        lastPromoted = learner.peer;
        TreeMap<PeerId, StorageId> voters = new TreeMap<>(earlier.voters());
        voters.put(learner.peer, learner.storage);
        Configuration next = new Configuration(earlier.formation(), voters, earlier.payloadBytesMax());
        Broadcast.propose(context, followers, LeaderRecords.configuration(context, next));
    }
}
