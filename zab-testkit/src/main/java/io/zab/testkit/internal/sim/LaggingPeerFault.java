package io.zab.testkit.internal.sim;

import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.model.ModelPeer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one peer down while the others write snapshots and compact their logs. Then kills enough of the others
 * permanently that the quorum needs this peer. If it needs a snapshot, no leader can be established until the transfer
 * completes, however long it takes.
 */
final class LaggingPeerFault {
    /** Enough steps for the other peers to write a few snapshots. */
    private static final int STEPS = 3000;

    private final SimCluster simulation;
    private final Options options;
    private final List<Integer> peers = new ArrayList<>();

    LaggingPeerFault(SimCluster simulation, Options options, Model model) {
        this.simulation = simulation;
        this.options = options;
        boolean possible = options.snapshotNanos() > 0
                && !options.healsAll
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

    /** Runs the sequence and returns the remaining peers, or null if it does not apply or the run ends first. */
    @Nullable
    HealthyQuorum await(long until) {
        if (peers.isEmpty()) {
            return null;
        }
        new HealPhase(simulation, options, HealthyQuorum.all(options.peers), Randoms.of(options.seed, "freeze"))
                .begin();
        int away = peers.getFirst();
        simulation.machines().killForEver(away, false);
        for (int i = 0; i < STEPS; i++) {
            if (!simulation.stepLiveness(until)) {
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
