package io.zab.testkit.internal.sim;

import io.zab.testkit.internal.disk.Rot;
import io.zab.testkit.internal.disk.SimDisk;
import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.model.ModelPeer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Corrupts a peer's directory, either while the peer is down or while it runs. A peer has at most one corruption at a
 * time, and a quorum of directories always stays intact.
 */
final class CorruptionFault {
    private final SimCluster simulation;
    private final FaultTargets targets;
    private final RandomGenerator random;
    private final CorruptionTrials trials;

    CorruptionFault(SimCluster simulation, Options options, FaultTargets targets, RandomGenerator random) {
        this.simulation = simulation;
        this.targets = targets;
        this.random = random;
        this.trials = new CorruptionTrials(simulation, options);
    }

    /**
     * Corrupts the directory if it has been in use and the cluster can tolerate its loss. Does nothing before bootstrap
     * completes, when corruption would block the cluster permanently (decision 21).
     */
    boolean inject(int id) {
        trials.of(id);
        Model model = simulation.model();
        ModelPeer victim = model.peer(id);
        if (victim.storage() == null
                || victim.corrupt()
                || victim.rolledBack()
                || !model.mayForget(victim)
                || !model.committed().sealed()) {
            return false;
        }
        boolean running = random.nextInt(3) == 0 && simulation.process(id) != null;
        if (!running) {
            simulation.machines().kill(id, random.nextBoolean(), false);
            simulation.machines().restartLater(id, targets.duration());
        }
        SimDisk disk = simulation.machines().disk(id);
        @Nullable Rot corruption = disk.chooseCorruption(random);
        if (corruption == null || !disk.exists("identity")) {
            return false;
        }
        CorruptionVerdict verdict = simulation.machines().classifier(id).of(corruption);
        simulation.coverage().hit(verdict);
        simulation.note(
                id, "is corrupted", corruption + (running ? ", while it runs: " : ": ") + verdict, verdict.ordinal());
        if (verdict == CorruptionVerdict.LOOKS_TORN) {
            return false;
        }
        disk.corrupt(corruption);
        // Record harmless corruption too: a power loss before the next start may make it detectable.
        model.corrupted(victim);
        return true;
    }
}
