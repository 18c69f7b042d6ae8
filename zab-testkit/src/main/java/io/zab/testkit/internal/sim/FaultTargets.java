package io.zab.testkit.internal.sim;

import io.zab.Role;
import java.util.random.RandomGenerator;

/** Chooses the target and duration of a fault. */
final class FaultTargets {
    private final SimCluster simulation;
    private final Options options;
    private final RandomGenerator random;

    FaultTargets(SimCluster simulation, Options options, RandomGenerator random) {
        this.simulation = simulation;
        this.options = options;
        this.random = random;
    }

    int anyPeer() {
        return 1 + random.nextInt(options.peers);
    }

    /** Sometimes returns a running peer that has lost its directory, otherwise {@code id}. */
    int impairedOr(int id) {
        int found = id;
        for (int each = 1; each <= options.peers; each++) {
            if (simulation.model().peer(each).impaired() && simulation.process(each) != null && random.nextBoolean()) {
                found = each;
            }
        }
        return found;
    }

    int otherThan(int id) {
        int other = 1 + random.nextInt(options.peers - 1);
        return other >= id ? other + 1 : other;
    }

    /** Usually returns the leader, if there is one, otherwise {@code id}. */
    int leaderOr(int id) {
        int found = id;
        for (int each = 1; each <= options.peers && random.nextInt(8) > 0; each++) {
            SimProcess process = simulation.process(each);
            if (process != null && process.status().role() == Role.LEADING) {
                found = each;
            }
        }
        return found;
    }

    long duration() {
        long longest = random.nextInt(4) == 0
                ? 3 * options.timings.followerTimeout().toNanos()
                : options.timings.heartbeat().toNanos();
        return random.nextLong(1, longest);
    }
}
