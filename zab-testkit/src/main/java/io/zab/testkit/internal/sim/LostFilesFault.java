package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.testkit.sim.Fault;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * Reports for a while that a leader could commit writes that no quorum of disks keeps (rule A9). Only the report is simulated,
 * so the disks stay intact. It occurs in a quarter of the runs of the default workload that empty directories.
 */
final class LostFilesFault {
    private final SimCluster simulation;
    private final Options options;
    private final FaultTargets targets;
    private final DecisionRandom random;
    private final List<Decision> decisions;
    private final boolean enabled;
    private Set<PeerId> leaders = Collections.emptySet();
    private long until;

    LostFilesFault(
            SimCluster simulation,
            Options options,
            FaultTargets targets,
            DecisionRandom random,
            List<Decision> decisions) {
        this.simulation = simulation;
        this.options = options;
        this.targets = targets;
        this.random = random;
        this.decisions = decisions;
        this.enabled = simulation.runsDefaultWorkload()
                && options.faultWeights[Fault.EMPTY_DIRECTORY.ordinal()] > 0
                && !options.reduction.without().contains(Fault.EMPTY_DIRECTORY)
                && Randoms.of(options.seed, "reports lost files").nextInt(4) == 0;
    }

    /** May begin a report, which replaces the current one. */
    void maybeInject(String id) {
        if (!enabled || !options.reduction.allows(id)) {
            return;
        }
        random.select(id);
        if (random.nextInt(8) == 0) {
            leaders = Collections.singleton(PeerId.of(targets.leaderOr(targets.anyPeer())));
            until = simulation.now() + targets.duration();
            decisions.add(new Decision(id, "lost files"));
            simulation.note(0, "FAULT", id + " lost files at " + leaders, until);
        }
    }

    /** Returns the leaders that are reported now. */
    Set<PeerId> leaders() {
        return simulation.now() < until ? leaders : Collections.emptySet();
    }
}
