package io.zab.testkit.sim;

import io.zab.testkit.disk.Rot;
import io.zab.testkit.disk.SimDisk;
import io.zab.testkit.model.Model;
import io.zab.testkit.model.ModelPeer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Corrupts a peer's directory, either while the peer is down or while it runs. A peer has at most one corruption at a
 * time, and a quorum of directories always stays intact.
 */
final class DamageFault {
    private final Simulation simulation;
    private final Victims victims;
    private final RandomGenerator random;
    private final RotTrials trials;

    DamageFault(Simulation simulation, Options options, Victims victims, RandomGenerator random) {
        this.simulation = simulation;
        this.victims = victims;
        this.random = random;
        this.trials = new RotTrials(simulation, options);
    }

    /**
     * Corrupts the directory if it has been in use and the cluster can tolerate its loss. Does nothing before bootstrap
     * completes, when corruption would block the cluster permanently (decision 21).
     */
    boolean strike(int id) {
        trials.of(id);
        Model model = simulation.model();
        ModelPeer victim = model.peer(id);
        if (victim.storage() == null
                || victim.rotten()
                || victim.rolledBack()
                || !model.mayForget(victim)
                || !model.committed().sealed()) {
            return false;
        }
        boolean running = random.nextInt(3) == 0 && simulation.process(id) != null;
        if (!running) {
            simulation.machines().kill(id, random.nextBoolean(), false);
            simulation.machines().restartLater(id, victims.aWhile());
        }
        SimDisk disk = simulation.machines().disk(id);
        @Nullable Rot rot = disk.drawRot(random);
        if (rot == null || !disk.exists("identity")) {
            return false;
        }
        DamageVerdict verdict = simulation.machines().judge(id).of(rot);
        simulation.coverage().hit(verdict);
        simulation.note(id, "rots", rot + (running ? ", while it runs: " : ": ") + verdict, verdict.ordinal());
        if (verdict == DamageVerdict.LOOKS_TORN) {
            return false;
        }
        disk.rot(rot);
        // Record harmless corruption too: a power loss before the next start may make it detectable.
        model.rotted(victim);
        return true;
    }
}
