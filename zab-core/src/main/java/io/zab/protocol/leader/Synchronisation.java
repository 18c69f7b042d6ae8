package io.zab.protocol.leader;

import io.zab.FailoverStep;
import io.zab.Reason;
import io.zab.Zxid;
import io.zab.message.BatchBuilder;
import io.zab.message.RecordKind;
import io.zab.protocol.Mark;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.state.Transition;
import java.nio.ByteBuffer;

/**
 * The second phase of a prospective leader. It appends the epoch record {@code (e,0)} to the initial history and sends
 * that history to its followers. The leader is established once a quorum holds the epoch record durably.
 *
 * <p>Followers that join during broadcast are synchronised in the same way.
 */
final class Synchronisation {
    private final PeerContext context;
    private final Followers followers;
    private final LeaderReplication replication;
    private final LeaderBootstrap bootstrap;

    /** 0 until the history is fixed. */
    private long epoch;
    /** Whether the epoch record carries a bootstrap configuration, which all voters must acknowledge. */
    private boolean formsCluster;

    private long progressAt;

    Synchronisation(PeerContext context, Followers followers, LeaderReplication replication) {
        this.context = context;
        this.followers = followers;
        this.replication = replication;
        bootstrap = new LeaderBootstrap(context, followers);
    }

    /** Whether the history is fixed: discovery is over. */
    boolean hasBegun() {
        return epoch != 0;
    }

    boolean formsCluster() {
        return formsCluster;
    }

    private void recordProgress() {
        progressAt = context.protocolNanos();
    }

    /** Restarts the timeout for a follower's progress. An observer must not prolong an attempt that lacks voters. */
    void recordProgressOf(FollowerProgress follower) {
        if (!followers.isObserver(follower)) {
            recordProgress();
        }
    }

    /** Fixes this log as the initial history, appends the epoch record and starts synchronising the followers. */
    Transition begin(long ofEpoch) {
        followers.endForeign();
        if (!context.isVoter()) {
            context.effects.mark(Mark.LEADER_IS_A_LEARNER);
            return Transition.look(
                    Reason.DOES_NOT_COUNT,
                    "this peer's data directory " + context.storage + " is not registered as a voting member");
        }
        ByteBuffer payload = ByteBuffer.allocate(0);
        if (!context.membership().formed()) {
            Transition refused = bootstrap.check();
            if (!refused.stays()) {
                return refused;
            }
            formsCluster = true;
            payload = bootstrap.configuration().encode();
        }
        epoch = ofEpoch;
        Zxid last = context.history.last();
        Broadcast.propose(
                context,
                followers,
                new BatchBuilder(last, epochRecord(), context.wallMillis(), context.leadership)
                        .add(RecordKind.EPOCH, payload)
                        .build());
        recordProgress();
        context.reportStep(FailoverStep.Kind.HISTORY_FIXED, null, epoch, last, "");
        followers.copy().forEach(this::startFollowerSync);
        return Transition.STAY;
    }

    /** Starts synchronising a follower that has accepted the epoch. */
    void startFollowerSync(FollowerProgress follower) {
        replication.synchronise(follower, epoch);
    }

    private Zxid epochRecord() {
        return Zxid.of(epoch, 0);
    }

    boolean isHeldByQuorum() {
        return !followers.heldByQuorum().isBefore(epochRecord());
    }

    /** Commits the epoch record, and with it the whole initial history, once a quorum holds it. */
    void end() {
        context.election.resetFailures();
        context.effects.mark(formsCluster ? Mark.ELECTION : Mark.RE_ELECTION);
        context.history.learnCommit(epochRecord());
        context.reportStep(FailoverStep.Kind.ESTABLISHED, null, epoch, epochRecord(), "");
        if (formsCluster) {
            // All voters hold the configuration durably. After the seal a majority is a quorum (rule B4).
            context.effects.mark(Mark.SEALED);
            Broadcast.propose(context, followers, LeaderRecords.seal(context, epochRecord()));
        }
    }

    Transition checkTimeout() {
        if (context.protocolNanos() - progressAt
                <= context.election.scaledNanos(context.settings.timings().syncTimeout())) {
            return Transition.STAY;
        }
        context.election.recordTimeout();
        replication.suspendCandidacyIfWithheld();
        return Transition.look(Reason.SYNC_TIMEOUT, "no quorum of " + followers.peers() + " acknowledged the epoch");
    }
}
