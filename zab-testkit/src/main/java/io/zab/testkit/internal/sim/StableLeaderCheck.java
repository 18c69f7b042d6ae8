package io.zab.testkit.internal.sim;

import io.zab.protocol.Mark;
import io.zab.testkit.internal.model.Violation;

/**
 * Checks L4: while the healthy quorum has no faults, its leader and epoch do not change, even if other peers are cut
 * off, flapping or paused. The same leader may start a new epoch only to admit a voter with a higher accepted epoch
 * (L5), or because the epoch is full. It may give way for a faulty link that the target does not share, or once for a link
 * that was poor before the healing (L13). The target must then lead the next epoch, and the same rules apply to it.
 */
final class StableLeaderCheck {
    /** A link stays poor for three periods after its fault, and the transfer that then begins has two steps of 2.4 s. */
    private static final long POOR_AFTER_HEALING_NANOS = 8_000_000_000L;

    private final SimCluster simulation;
    private final HealthyQuorum healthyQuorum;
    private final int leader;
    private final long epoch;
    private final long permittedChanges;
    private final int earlierTransfers;
    private final boolean mayGiveWay;

    /** Starts observing now. */
    StableLeaderCheck(SimCluster simulation, HealthyQuorum healthyQuorum, SimProcess leader, long healedAt) {
        this.simulation = simulation;
        this.healthyQuorum = healthyQuorum;
        this.leader = leader.id();
        this.epoch = leader.status().epoch();
        this.permittedChanges = permittedChanges();
        this.earlierTransfers = simulation.linkTransfers().count();
        this.mayGiveWay = simulation.now() - healedAt < POOR_AFTER_HEALING_NANOS;
    }

    private long permittedChanges() {
        Coverage taken = simulation.coverage();
        return taken.count(Mark.LOCKED_OUT_VOTER) + taken.count(Mark.HANDED_OVER_TO_ITSELF);
    }

    /** Returns whether the leader is unchanged. Returns false for a permitted change, and throws for any other. */
    boolean check(QuorumView state) {
        int expectedLeader = leader;
        long expectedEpoch = epoch;
        for (LinkTransfers.Transfer transfer : simulation.linkTransfers().since(earlierTransfers)) {
            boolean permitted = transfer.hasCause() || (mayGiveWay && transfer.epoch() == epoch);
            // The announcement of an outside leader may be lost, so its target need not lead.
            if (permitted && transfer.epoch() == expectedEpoch && healthyQuorum.has(expectedLeader)) {
                expectedLeader = transfer.target();
                expectedEpoch = transfer.nextEpoch();
            }
        }
        SimProcess now = state.leader();
        LivenessGoal unmet = state.unmet(LivenessGoal.LASTING);
        boolean excused = !healthyQuorum.isAll() && permittedChanges() > permittedChanges;
        boolean asExpected =
                now != null && now.id() == expectedLeader && (now.status().epoch() == expectedEpoch || excused);
        if (asExpected && unmet == null) {
            return !hasTransferred();
        }
        // A leader that starts a new epoch is re-elected, unless a healthy peer still trusts an outside leader.
        if (healthyQuorum.has(expectedLeader) && !excused) {
            throw new Violation(
                    "StableLeaderCheck",
                    "L4",
                    "peer " + expectedLeader + " should lead in epoch " + expectedEpoch
                            + ", but the cluster changed without a fault in the healthy quorum: "
                            + state.describeAll());
        }
        return false;
    }

    /** Whether a leader has given way because of its links since the check began. */
    boolean hasTransferred() {
        return simulation.linkTransfers().count() > earlierTransfers;
    }

    /** Whether no permitted epoch change has occurred. */
    boolean isUnchanged() {
        return permittedChanges() == permittedChanges;
    }
}
