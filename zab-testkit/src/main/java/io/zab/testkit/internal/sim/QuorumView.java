package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.protocol.PeerStatus;
import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.model.Quorums;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Inspects the peers of the healthy quorum for the liveness checks, and describes what each is waiting for. */
final class QuorumView {
    private final SimCluster simulation;
    private final Options options;
    private final Model model;
    private final HealthyQuorum healthyQuorum;

    QuorumView(SimCluster simulation, Options options, Model model, HealthyQuorum healthyQuorum) {
        this.simulation = simulation;
        this.options = options;
        this.model = model;
        this.healthyQuorum = healthyQuorum;
    }

    /**
     * Returns an established leader with a quorum of up-to-date followers, or null. It may be outside the healthy
     * quorum.
     */
    @Nullable
    SimProcess leader() {
        for (int id = 1; id <= options.peers; id++) {
            SimProcess process = simulation.process(id);
            if (process != null && leads(process)) {
                return process;
            }
        }
        return null;
    }

    private boolean leads(SimProcess process) {
        if (process.model().role() != Role.LEADING) {
            return false; // Avoid the slow status call: most peers do not lead.
        }
        PeerStatus status = process.status();
        return status.role() == Role.LEADING
                && status.established()
                && !simulation.machines().isPaused(process.id())
                && model.voterSets().committed().contains(process.model().peerId())
                && Quorums.isMajority(
                        followers(process.id(), status.epoch()),
                        model.voterSets().committed());
    }

    private Set<PeerId> followers(int leader, long epoch) {
        Set<PeerId> followers = new TreeSet<>();
        followers.add(PeerId.of(leader));
        for (int id = 1; id <= options.peers; id++) {
            SimProcess process = simulation.process(id);
            if (process != null && id != leader && !simulation.machines().isPaused(id)) {
                PeerStatus status = process.status();
                boolean follows = PeerId.of(leader).equals(status.leader()) && status.epoch() == epoch;
                if (follows && status.established()) {
                    followers.add(PeerId.of(id));
                }
            }
        }
        return followers;
    }

    /**
     * Returns the voters outside the healthy quorum whose stalled disks delay a prospective leader without a seal. Such
     * a leader needs all voters (rule B3).
     */
    List<Integer> stalledVotersOfAnUnsealedLeader() {
        List<Integer> stalled = new ArrayList<>();
        for (int id : healthyQuorum.peers()) {
            SimProcess process = simulation.process(id);
            if (process != null && process.model().role() == Role.LEADING) {
                PeerStatus status = process.status();
                if (!status.established() && !status.bootstrapped()) {
                    status.peers().stream()
                            .filter(other -> status.members().voters().contains(other.peer()))
                            .filter(this::isStalledOutsider)
                            .forEach(other -> stalled.add(other.peer().value()));
                }
            }
        }
        return stalled;
    }

    private boolean isStalledOutsider(PeerStatus.Other other) {
        return !healthyQuorum.has(other.peer().value())
                && other.diskWaitNanos() > options.timings.diskStall().toNanos();
    }

    /**
     * Returns the members of the healthy quorum that this leader can serve. A leader from outside it may keep a quorum
     * while being cut off from some members.
     */
    List<Integer> servedBy(SimProcess leader) {
        List<Integer> served = new ArrayList<>();
        for (int id : healthyQuorum.peers()) {
            if (healthyQuorum.has(leader.id()) || simulation.network().isOpen(leader.id(), id)) {
                served.add(id);
            }
        }
        return served;
    }

    /** Returns the first of these goals that is not met, or null if all are met. */
    @Nullable
    LivenessGoal unmet(List<LivenessGoal> goals) {
        SimProcess leader = leader();
        if (leader == null) {
            return LivenessGoal.LEADER_EXISTS;
        }
        PeerStatus leading = leader.status();
        LivenessGoal first = null;
        for (int id : servedBy(leader)) {
            LivenessGoal unmet = unmet(id, leading, goals);
            if (unmet != null && (first == null || unmet.compareTo(first) < 0)) {
                first = unmet;
            }
        }
        return first;
    }

    private @Nullable LivenessGoal unmet(int id, PeerStatus leading, List<LivenessGoal> goals) {
        SimProcess process = simulation.process(id);
        if (process == null) {
            return LivenessGoal.ALL_IS_APPLIED;
        }
        PeerStatus status = process.status();
        for (LivenessGoal goal : goals) {
            if (!goal.isReached(process, status, leading, model)) {
                return goal;
            }
        }
        return null;
    }

    /** Describes each peer's state and its first unmet goal. */
    String describeAll() {
        SimProcess leader = leader();
        StringBuilder text = new StringBuilder("committed is "
                + model.committed().last()
                + (options.membership ? " with voters " + model.voterSets().committed() : "")
                + (leader == null ? ", no leader has a quorum" : ""));
        List<Integer> concerned = leader == null ? healthyQuorum.peers() : servedBy(leader);
        for (int id = 1; id <= options.peers; id++) {
            LivenessGoal unmet =
                    leader == null || !concerned.contains(id) ? null : unmet(id, leader.status(), LivenessGoal.IDLE);
            text.append("\n  ")
                    .append(healthyQuorum.has(id) ? "" : "outside the healthy quorum: ")
                    .append(describe(id))
                    .append(unmet == null ? "" : "; unmet: " + unmet + " (" + unmet.rule() + ")");
        }
        return text.toString();
    }

    private String describe(int id) {
        SimProcess process = simulation.process(id);
        if (process == null) {
            return "peer " + id + " is down";
        }
        PeerStatus status = process.status();
        return String.format(
                Locale.ROOT,
                "peer %d%s: %s%s leader %s epoch %d, ready %s (%s), voter %s,"
                        + " last %s durable %s committed %s applied %s accepted %d,"
                        + " outstanding %d, reads %d, busy %s, linked with %s",
                id,
                simulation.machines().isPaused(id) ? " (paused)" : "",
                status.role(),
                status.established() ? " established" : "",
                status.leader(),
                status.epoch(),
                status.ready(),
                status.notReadyReason(),
                status.voter(),
                status.last(),
                status.durable(),
                status.committed(),
                status.applied(),
                status.promisedEpoch(),
                process.clients().outstanding(),
                process.clients().openReads(),
                process.busy(),
                linked(id));
    }

    private List<Integer> linked(int id) {
        List<Integer> linked = new ArrayList<>();
        for (int other = 1; other <= options.peers; other++) {
            if (other != id && simulation.network().connected(id, other)) {
                linked.add(other);
            }
        }
        return linked;
    }
}
