package io.zab.testkit.sim;

import io.zab.testkit.model.Model;
import io.zab.testkit.model.ModelPeer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * One peer is away while the others write snapshots, and may cut their logs behind them. Then so many of them are gone for ever that without it there is no quorum: if it needs a snapshot, nobody leads
 * before it was given one, however long that takes.
 */
final class LastQuorum {
    /** Of the others, in which they write a few snapshots. */
    private static final int STEPS = 3000;

    private final Simulation simulation;
    private final Options options;
    private final List<Integer> peers = new ArrayList<>();

    LastQuorum(Simulation simulation, Options options, Model model) {
        this.simulation = simulation;
        this.options = options;
        boolean possible = options.snapshotNanos() > 0
                && options.peers > 2
                && model.committed().sealed()
                && model.peers().stream().noneMatch(ModelPeer::impaired);
        if (possible) {
            SplittableRandom random = Randoms.of(options.seed, "last quorum");
            for (int id = 1; id <= options.peers; id++) {
                peers.add(id);
                Collections.swap(peers, random.nextInt(id), id - 1);
            }
        }
    }

    /** Who is left in the end; null if the run is not one of these, or ends before. */
    @Nullable
    HealthyQuorum await(long until) {
        if (peers.isEmpty()) {
            return null;
        }
        new Freeze(simulation, options, HealthyQuorum.all(options.peers), Randoms.of(options.seed, "freeze")).begin();
        int away = peers.get(0);
        simulation.machines().killForEver(away, false);
        for (int i = 0; i < STEPS; i++) {
            if (!simulation.stepOn(until)) {
                return null;
            }
        }
        int left = options.peers / 2 + 1;
        for (int gone : peers.subList(left, peers.size())) {
            simulation.machines().killForEver(gone, false);
        }
        return new HealthyQuorum(peers.subList(0, left).stream().sorted().toList(), options.peers);
    }
}
