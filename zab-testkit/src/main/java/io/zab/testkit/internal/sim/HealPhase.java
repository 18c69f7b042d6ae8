package io.zab.testkit.internal.sim;

import io.zab.testkit.internal.disk.SimDisk;
import java.util.SplittableRandom;

/** Starts the liveness phase: heals the healthy quorum, and leaves all other faults in place or makes them worse. */
final class HealPhase {
    private static final long FOR_EVER = 1L << 60;

    private final SimCluster simulation;
    private final Options options;
    private final HealthyQuorum healthyQuorum;
    private final SplittableRandom random;
    private boolean outsideIsUp;
    private boolean outsideIsDown;

    HealPhase(SimCluster simulation, Options options, HealthyQuorum healthyQuorum, SplittableRandom random) {
        this.simulation = simulation;
        this.options = options;
        this.healthyQuorum = healthyQuorum;
        this.random = random;
    }

    void begin() {
        for (int a = 1; a <= options.peers; a++) {
            simulation.machines().disk(a).crashNever();
            SimProcess process = simulation.process(a);
            if (process != null) {
                process.failApply(0);
            }
            if (healthyQuorum.has(a)) {
                simulation.machines().heal(a);
            } else {
                leave(a);
            }
            for (int b = 1; b < a; b++) {
                if (healthyQuorum.has(a) && healthyQuorum.has(b)) {
                    simulation.network().heal(a, b);
                } else {
                    // No link stays slow: an outside leader on a slow link could take arbitrarily long per record, so
                    // no time bound would be valid.
                    simulation.network().restoreSpeed(a, b);
                    leave(a, b);
                }
            }
        }
    }

    private void leave(int id) {
        SimProcess process = simulation.process(id);
        SimDisk disk = simulation.machines().disk(id);
        boolean full = disk.isFilled() || !disk.mayOpen();
        boolean down = process != null && process.leaving() || outsideIsDown || full;
        int drawn = down ? 0 : random.nextInt(6);
        int how = drawn == 3 && outsideIsUp ? 4 : drawn;
        switch (how) {
            case 0, 1 -> {
                simulation.note(id, "stays", "down", how);
                simulation.machines().killForEver(id, random.nextBoolean());
            }
            case 2 -> {
                simulation.note(id, "stays", "paused", how);
                simulation.machines().pause(id, FOR_EVER);
            }
            case 3 -> {
                // Only if no other outside peer is up, since that peer could lead a quorum that needs this disk. A
                // healthy peer without a seal also needs it, for a limited time. See docs/internals/simulator.md.
                outsideIsDown = true;
                simulation.note(id, "stays", "with a stalled disk", how);
                simulation.machines().stallDisk(id, FOR_EVER);
            }
            default -> {
                outsideIsUp = true;
                simulation.note(id, "stays", "as it is", how);
            }
        }
    }

    private void leave(int a, int b) {
        int how = random.nextInt(6);
        switch (how) {
            case 0 -> {
                simulation.note(0, "stays", "cut " + a + " " + b, how);
                simulation.network().block(a, b, true);
                simulation.network().block(b, a, true);
            }
            case 1 -> {
                boolean forth = random.nextBoolean();
                simulation.note(0, "stays", "cut " + (forth ? a + " -> " + b : b + " -> " + a), how);
                simulation.network().block(forth ? a : b, forth ? b : a, true);
            }
            case 2 -> {
                long timeout = options.timings.followerTimeout().toNanos();
                long period = random.nextLong(timeout / 10, 3 * timeout);
                simulation.note(0, "flaps", a + " " + b + " every " + period / 1000 + " us", how);
                simulation.network().flap(a, b, period);
            }
            default -> {}
        }
    }
}
