package io.zab.testkit.internal.sim;

import io.zab.Zxid;
import io.zab.storage.Checkpoint;
import io.zab.storage.Store;
import java.io.IOException;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Decides how each process of a run with databases keeps its state, so that clusters are mixed and nodes move in and back. */
final class SimDatabases {
    /** How a process keeps the state. */
    enum Mode {
        HEAP,
        CHECKPOINTS,
        FULL_SNAPSHOTS
    }

    private final SimCluster simulation;
    private final Options options;
    private final Map<Zxid, Long> expected = new TreeMap<>();

    SimDatabases(SimCluster simulation, Options options) {
        this.simulation = simulation;
        this.options = options;
        expected.put(Zxid.NONE, 0L);
    }

    /** Opens the database of a starting process. */
    SimMounts open(int machine, int incarnation, Store store) throws IOException {
        SplittableRandom random = Randoms.of(options.seed, "database" + machine + "life" + incarnation);
        Checkpoint checkpoint = Checkpoint.recoveredBy(store);
        int choice = random.nextInt(8);
        Mode mode =
                choice == 0 ? Mode.FULL_SNAPSHOTS : choice == 1 && checkpoint == null ? Mode.HEAP : Mode.CHECKPOINTS;
        long owner = store.recovered().storage().value().getMostSignificantBits();
        ModelDatabase database = new ModelDatabase(simulation.machines().disk(machine), owner, random, expected);
        long keptLogBytes = mode == Mode.CHECKPOINTS && random.nextBoolean() ? Options.log(random, 100, 100_000) : 0;
        SimMounts mounts =
                new SimMounts(mode, database, expected, simulation.coverage(), keptLogBytes, options.exportNanos());
        mounts.start(checkpoint, store.recovered());
        return mounts;
    }
}
