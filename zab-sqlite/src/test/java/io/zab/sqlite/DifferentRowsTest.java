package io.zab.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Mount;
import io.zab.PeerId;
import io.zab.ReplicaComparison;
import io.zab.Storage;
import io.zab.Transaction;
import io.zab.ZabNodeBuilder;
import io.zab.recipes.Coordination;
import io.zab.sqlite.SqlMachine.Run;
import io.zab.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each node replaces NODE in a command by its own id, which stands for any value that differs between nodes. */
@Timeout(300)
class DifferentRowsTest {
    private static final Duration WAIT = Duration.ofMinutes(2);
    private static final String SCHEMA =
            "CREATE TABLE t (k PRIMARY KEY, v) WITHOUT ROWID; INSERT INTO t VALUES (1, 0), (2, 0), (3, 0)";

    private TestCluster<Mount<Run, String, SqlMachine>> cluster;

    private TestCluster<?> start() {
        return start((_, _) -> {});
    }

    private TestCluster<?> start(BiConsumer<Integer, ZabNodeBuilder> settings) {
        cluster = TestCluster.start(3, (id, builder) -> {
            settings.accept(id, builder);
            Mount<Run, String, SqlMachine> mount = Mount.of(1, "sql", 1, SqlMachine.CODEC, new SqlMachine(SCHEMA) {
                @Override
                protected String apply(Run run, Connection db, Transaction transaction) throws SQLException {
                    return execute(db, run.sql().replace("NODE", String.valueOf(id)));
                }
            });
            builder.dynamicMembership().mount(Coordination.create().mount());
            if (id <= 3) {
                builder.mount(mount);
            }
            return mount;
        });
        return cluster;
    }

    private void write(String sql) {
        assertThat(cluster.get(1).propose(new Run(sql), WAIT).join()).isEmpty();
    }

    private ReplicaComparison compare() {
        return cluster.node(1).admin().compareReplicas(WAIT).join();
    }

    @Test
    void testkitNamesTheFirstRowThatDiffers() {
        try (var _ = start()) {
            write("UPDATE t SET v = (k + NODE) % 2 WHERE k > 1");

            assertThatThrownBy(cluster::assertReplicasAgree)
                    .hasMessageContainingAll("the row [k=2, v=1] in table t", "[k=2, v=0]", "UUID", "sqlite-jdbc 3.");
        }
    }

    @Test
    void otherChecksumOfEqualRowsIsNoDifferenceAndAnObserverNeedsNoDatabase() {
        try (var _ = start()) {
            write("UPDATE t SET v = 0 WHERE NODE = 3");
            cluster.awaitReady(cluster.addObserver());

            cluster.assertReplicasAgree();
            ReplicaComparison result = compare();
            assertThat(result.differences()).isEmpty();
            assertThat(result.checked()).hasSize(4);
        }
    }

    @Test
    @Tag("integration")
    void voterWithAnotherValueIsSuspendedThroughARestartUntilItsRepair() {
        try (var _ = start()) {
            write("UPDATE t SET v = (NODE = 3)");

            cluster.await("a scan has suspended node 3", WAIT, cluster.get(3)::isSuspended);
            cluster.restart(3);
            cluster.restart(2);
            cluster.awaitReady(2);
            compare();

            assertThat(cluster.ids())
                    .filteredOn(id -> cluster.get(id).isSuspended())
                    .containsExactly(3);
            cluster.node(1).admin().repair(PeerId.of(3), PeerId.of(1), WAIT).join();
            cluster.awaitReady(3);
        }
    }

    @Test
    @Tag("integration")
    void otherRowsKeepANodeSuspendedThatAnEarlierVersionMarkedForItsSnapshot(@TempDir Path data) throws IOException {
        try (var _ = start((id, builder) -> builder.storage(Storage.directory(data.resolve(id.toString()))))) {
            write("UPDATE t SET v = (NODE = 3)");
            Path marker = data.resolve("3/diverged");
            cluster.await("a scan has suspended node 3", WAIT, () -> Files.exists(marker));
            cluster.stop(3);
            Files.writeString(marker, "snapshot at 1:7, the nodes differ");

            cluster.start(3);

            assertThat(cluster.get(3).isSuspended()).isTrue();
            assertThat(marker).exists();
        }
    }

    @Test
    @Tag("integration")
    void votersThatAllHaveOtherValuesKeepServing() {
        try (var _ = start()) {
            write("UPDATE t SET v = NODE");

            assertThat(compare().differences()).hasSize(1);

            cluster.awaitConverged();
            assertThat(cluster.ids()).noneMatch(id -> cluster.get(id).isSuspended());
        }
    }

    @Test
    @Tag("integration")
    void runningNodesNoticeRandomKeysAndTheNodeWithTheUpdateRepairsTheOthers() {
        try (var _ = start()) {
            write("INSERT INTO t VALUES (10 + NODE, 'open')");
            write("UPDATE t SET v = 'paid' WHERE k = 11");

            cluster.await("an alert", WAIT, () -> {
                ReplicaComparison last = cluster.node(1).admin().lastComparison();
                return last != null && !last.differences().isEmpty();
            });
            for (int id : new int[] {2, 3}) {
                cluster.node(1)
                        .admin()
                        .repair(PeerId.of(id), PeerId.of(1), WAIT)
                        .join();
            }

            assertThat(compare().differences()).isEmpty();
        }
    }

    @Test
    @Tag("integration")
    void disputedDatabaseStaysOutOfServiceAfterBothNodesRestart() {
        try (var _ = start()) {
            cluster.stop(3);
            write("DELETE FROM t WHERE NODE = 3");
            cluster.stop(2);
            cluster.start(3);
            cluster.await(
                    "a dispute",
                    WAIT,
                    () -> String.valueOf(cluster.node(3).status().notReadyReason())
                            .contains("differs"));

            cluster.stop(3);
            cluster.stop(1);
            cluster.start(1);
            cluster.start(3);
            cluster.awaitReady(1);
            compare();

            assertThat(cluster.node(3).status().notReadyReason()).contains("no majority has decided");
        }
    }

    @Test
    void hashOfTheWritesCoversEachBoundValueButNoRead(@TempDir Path root) throws Exception {
        Set<Long> hashes = new HashSet<>();
        for (Object middle : new Object[] {"a", "a", "b", 1, 1.5, null, new byte[1], new byte[1], new byte[2]}) {
            try (var driven = new DrivenDatabase(root, SCHEMA)) {
                driven.run(db -> {
                    SqlMachine.execute(db, "SELECT " + hashes.size());
                    var update = db.prepareStatement("UPDATE t SET v = ? WHERE k = ?");
                    for (int k = 1; k <= 3; k++) {
                        update.setObject(1, k == 2 ? middle : "same");
                        update.setInt(2, k);
                        update.addBatch();
                    }
                    return update.executeBatch();
                });
                hashes.add(driven.machine.replicaWritesHash());
            }
        }
        assertThat(hashes).hasSize(7);
    }
}
