package io.zab.testkit.internal.sim;

import io.zab.protocol.Mark;
import io.zab.testkit.internal.model.Violation;

/**
 * Checks L4: while the healthy quorum has no faults, its leader and epoch do not change, even if other peers are cut
 * off, flapping or paused. The same leader may start a new epoch only to admit a voter with a higher accepted epoch
 * (L5), or because the epoch is full. It may give way only for a link that was poor before the healing, or that is still
 * cut or flapping (L13). The same holds for its successor, whose link to an outside peer may fail later.
 */
final class StableLeaderCheck {
    /** A link stays poor for three periods after its fault, and the transfer that then begins has two steps of 2.4 s. */
    private static final long POOR_AFTER_HEALING_NANOS = 8_000_000_000L;

    private final SimCluster simulation;
    private final HealthyQuorum healthyQuorum;
    private final int leader;
    private final long epoch;
    private final long permittedChanges;
    private final long linkTransfers;
    private final long transfersOnOpenLinks;
    private final boolean mayGiveWay;

    /** Starts observing now. */
    StableLeaderCheck(SimCluster simulation, HealthyQuorum healthyQuorum, SimProcess leader, long healedAt) {
        this.simulation = simulation;
        this.healthyQuorum = healthyQuorum;
        this.leader = leader.id();
        this.epoch = leader.status().epoch();
        this.permittedChanges = permittedChanges();
        this.linkTransfers = simulation.linkTransfers();
        this.transfersOnOpenLinks = simulation.transfersOnOpenLinks();
        this.mayGiveWay = simulation.now() - healedAt < POOR_AFTER_HEALING_NANOS;
    }

    private long permittedChanges() {
        Coverage taken = simulation.coverage();
        return taken.count(Mark.LOCKED_OUT_VOTER) + taken.count(Mark.HANDED_OVER_TO_ITSELF);
    }

    /** Returns whether the leader is unchanged. Returns false for a permitted change, and throws for any other. */
    boolean check(QuorumView state) {
        if (simulation.linkTransfers() > linkTransfers && eachLinkTransferHadACause()) {
            return false;
        }
        SimProcess now = state.leader();
        LivenessGoal unmet = state.unmet(LivenessGoal.LASTING);
        boolean excused = !healthyQuorum.isAll() && permittedChanges() > permittedChanges;
        boolean same = now != null && now.id() == leader && (isSameEpoch(now) || excused);
        if (same && unmet == null) {
            return true;
        }
        // A leader that starts a new epoch is re-elected, unless a healthy peer still trusts an outside leader.
        if (healthyQuorum.has(leader) && !excused) {
            throw new Violation(
                    "StableLeaderCheck",
                    "L4",
                    "peer " + leader + " led in epoch " + epoch
                            + ", but the cluster changed without a fault in the healthy quorum: "
                            + state.describeAll());
        }
        return false;
    }

    private boolean eachLinkTransferHadACause() {
        long onOpenLinks = simulation.transfersOnOpenLinks() - transfersOnOpenLinks;
        return onOpenLinks == 0 || (onOpenLinks == 1 && mayGiveWay && simulation.lastToGiveWayOnOpenLinks() == leader);
    }

    private boolean isSameEpoch(SimProcess now) {
        return now.status().epoch() == epoch;
    }

    /** Whether no permitted epoch change has occurred. */
    boolean isUnchanged() {
        return permittedChanges() == permittedChanges;
    }
}
