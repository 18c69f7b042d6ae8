package io.zab.testkit.internal.sim;

import java.util.random.RandomGenerator;

/** Makes a machine's clock jump forward, or run at between half and double speed. Safety must not depend on clocks. */
final class ClockFault {
    private static final int[] PERMILLE = {500, 600, 750, 900, 1100, 1333, 1666, 2000};

    private final SimCluster simulation;
    private final FaultTargets targets;
    private final RandomGenerator random;

    ClockFault(SimCluster simulation, FaultTargets targets, RandomGenerator random) {
        this.simulation = simulation;
        this.targets = targets;
        this.random = random;
    }

    void inject(int id) {
        int peer = random.nextBoolean() ? targets.leaderOr(id) : id;
        SimClock clock = simulation.machines().clock(peer);
        switch (random.nextInt(4)) {
            case 0 -> {
                long nanos = 2 * targets.duration();
                simulation.note(peer, "clock", "jumps by " + nanos / 1000 + " us", nanos);
                clock.jump(nanos);
            }
            case 1 -> {
                simulation.note(peer, "clock", "runs at its initial rate", 0);
                clock.resetRate(simulation.now());
            }
            default -> {
                int permille = PERMILLE[random.nextInt(PERMILLE.length)];
                simulation.note(peer, "clock", "runs at " + permille + " permille", permille);
                clock.setRate(simulation.now(), permille);
            }
        }
    }
}
