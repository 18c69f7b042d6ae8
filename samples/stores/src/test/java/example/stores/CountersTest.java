package example.stores;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import example.stores.Counters.Add;
import example.stores.Counters.Command;
import io.zab.Backups;
import io.zab.Codec;
import io.zab.DatabaseFiles;
import io.zab.Mount;
import io.zab.Storage;
import io.zab.ZabNodeBuilder;
import io.zab.recipes.Coordination;
import io.zab.testkit.Simulation;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

@Timeout(300)
class CountersTest {
    static Mount<Command, Long, Counters> addCounters(ZabNodeBuilder builder) {
        var counters = Counters.newMount();
        builder.mount(counters);
        return counters;
    }

    @Test
    @ZabCluster(factory = "addCounters")
    void countersSurviveACrashAndARestore(TestCluster<Mount<Command, Long, Counters>> cluster) throws Exception {
        cluster.get(1).propose(new Add("apples", 3)).get();
        cluster.get(2).propose(new Add("apples", 4)).get();

        cluster.assertStateSurvivesCrash();
        cluster.assertStateSurvivesRestore();
        cluster.assertReplicasAgree();
    }

    @Test
    void replicasAgreeUnderFaults() {
        Simulation.typed(Codec.records(Command.class), Counters::new)
                .commands(random -> new Add("c" + random.nextInt(5), random.nextInt(50)))
                .options(run -> run.peers(3).steps(1500))
                .build()
                .run(1); // each seed opens many real databases
    }

    @Test
    @ZabCluster(factory = "addCounters")
    void existingDatabaseReachesEveryNode(TestCluster<Mount<Command, Long, Counters>> cluster, @TempDir Path root)
            throws Exception {
        try (RocksDB old = RocksDB.open(root.resolve("old").toString())) {
            old.put(
                    "apples".getBytes(UTF_8),
                    ByteBuffer.allocate(Long.BYTES).putLong(1000).array());
        }
        Backups.create(Counters.newMount(), DatabaseFiles.ofClosed(root.resolve("old")), root.resolve("backup"));
        cluster.restore(root.resolve("backup"));
        cluster.get(2).propose(new Add("apples", 1)).get();
        var counters = cluster.get(cluster.addObserver());

        long total = counters.query(Counters::total, Duration.ofMinutes(1)).get();

        assertEquals(1001, total);
        cluster.assertReplicasAgree();
    }

    @Test
    void stoppedNodeIsSalvaged(@TempDir Path dataDir, @TempDir Path backups) throws Exception {
        try (var cluster = TestCluster.start(
                1,
                (ZabNodeBuilder builder) -> addCounters(builder.storage(Storage.directory(dataDir))
                        .mount(Coordination.create().mount())))) {
            cluster.get(1).propose(new Add("apples", 3)).get();
        }
        Path backup = backups.resolve("backup");

        var mounts = List.of(Counters.newMount(), Coordination.create().mount()); // new instances
        Backups.salvage(dataDir, null, mounts, backup);

        Counters loaded = new Counters();
        Backups.load(backup, Mount.of(1, "counters", 1, Codec.records(Command.class), loaded));
        assertEquals(3, loaded.apply(new Add("apples", 0), null));
        loaded.close();
    }
}
