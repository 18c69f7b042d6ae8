package io.zab.sqlite;

import static io.zab.sqlite.SqlMachine.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.DeadlinePassedException;
import io.zab.Mount;
import io.zab.PeerId;
import io.zab.QueryView;
import io.zab.Storage;
import io.zab.recipes.Coordination;
import io.zab.sqlite.SqlMachine.Run;
import io.zab.testkit.Simulation;
import io.zab.testkit.cluster.TestCluster;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class ClusterTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String FIRST =
            "CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, v UNIQUE DEFAULT (random()), at DEFAULT CURRENT_TIMESTAMP)";
    private static final String SECOND = "ALTER TABLE t ADD extra; UPDATE t SET extra = random()";
    private static final Run INSERT = new Run("INSERT INTO t DEFAULT VALUES RETURNING id");

    private volatile String[] release = {FIRST};

    private TestCluster<Mount<Run, String, SqlMachine>> start(int size) {
        return TestCluster.start(size, builder -> SqlMachine.addTo(builder, release));
    }

    private static String query(Mount<Run, String, SqlMachine> mount, String sql) {
        return Sqlite.query(mount, db -> execute(db, sql), WAIT).join();
    }

    @Test
    @Tag("integration")
    void adoptedFileGetsANewColumnNodeByNodeUnderLoad(@TempDir Path root) throws Exception {
        try (Connection old = SqlMachine.plain(root.resolve("old.db"))) {
            execute(old, FIRST + ";" + INSERT.sql());
        }
        Backups.create(SqlMachine.mount(FIRST), Sqlite.file(root.resolve("old.db")), root.resolve("backup"));
        try (var cluster = start(3)) {
            cluster.restore(root.resolve("backup"));
            List<CompletableFuture<String>> writes = new ArrayList<>();
            // Node 1 is upgraded and rolled back first.
            int[][] steps = {{1, 2}, {1, 1}, {2, 2}, {3, 2}, {1, 2}};
            for (int[] step : steps) {
                var other = cluster.get(step[0] % 3 + 1);
                assertThat(other.propose(new Run("SELECT extra FROM t"), WAIT).get())
                        .contains("no such column");
                release = Arrays.copyOf(new String[] {FIRST, SECOND}, step[1]);
                cluster.restart(step[0]);
                cluster.await(() -> {
                    writes.add(other.propose(INSERT, WAIT));
                    return cluster.node(step[0]).status().ready();
                });
                writes.forEach(CompletableFuture::join);
            }
            cluster.await(() -> writes.add(cluster.get(2).propose(INSERT, WAIT))
                    && cluster.get(1).activeVersion() == 2);
            writes.forEach(CompletableFuture::join);

            Sqlite.export(cluster.get(cluster.addObserver()), root.resolve("new.db"), WAIT)
                    .get();
            try (Connection out = SqlMachine.plain(root.resolve("new.db"))) {
                assertThat(execute(out, "SELECT count(*), count(extra) > 0 FROM t"))
                        .isEqualTo((writes.size() + 1) + "|1");
            }
            cluster.assertReplicasAgree();
        }
    }

    @Test
    @Tag("integration")
    void backupOfACorruptDatabaseFailsButItCanStillBeSaved(@TempDir Path root) throws Exception {
        String schema = FIRST
                + "; CREATE VIRTUAL TABLE f USING fts5(v, content=t); CREATE VIRTUAL TABLE g USING fts4(v, content=t)";
        try (var cluster = TestCluster.start(
                1,
                builder -> SqlMachine.addTo(
                        builder.storage(Storage.directory(root.resolve("data"))).segmentBytes(1 << 20), schema))) {
            cluster.get(1).propose(INSERT, WAIT).get();
            cluster.node(1).admin().backup(root.resolve("sound"), WAIT).get();
            cluster.node(1).admin().takeSnapshot(WAIT).get();
            String file = query(cluster.get(1), "SELECT file FROM pragma_database_list");
            long page = Long.parseLong(query(cluster.get(1), "SELECT rootpage FROM sqlite_schema WHERE name = 't'"));
            cluster.stop(1);
            try (var pages = new RandomAccessFile(file, "rw")) {
                pages.seek((page - 1) * 4096);
                pages.write(new byte[4096]);
            }
            cluster.start(1);

            assertThatThrownBy(cluster.node(1).admin().backup(root.resolve("corrupt"), WAIT)::get)
                    .hasMessageContaining("database is corrupt");
            assertThat(root.resolve("corrupt")).doesNotExist();
            assertThat(Sqlite.export(cluster.get(1), root.resolve("last.db"), WAIT)
                            .get())
                    .isNotEmptyFile();
        }
        Backups.salvage(root.resolve("data"), null, List.of(SqlMachine.mount(schema)), root.resolve("last"));
        assertThat(root.resolve("last")).isNotEmptyFile();
    }

    @Test
    void comparisonFindsARowThatDiffers() throws Exception {
        try (var cluster = start(3)) {
            cluster.get(1).propose(INSERT, WAIT).get();
            cluster.awaitConverged();
            var before = cluster.node(1).admin().compareReplicas(WAIT).get();
            assertThat(before.checked()).hasSize(3);
            assertThat(before.differences()).isEmpty();
            try (Connection outside = SqlMachine.plain(cluster.get(3)
                    .read(state -> state.opened().folder(), WAIT)
                    .get()
                    .resolve(Database.FILE))) {
                execute(outside, "UPDATE t SET v = 0");
            }
            assertThat(cluster.node(1).admin().compareReplicas(WAIT).get().differences())
                    .hasSize(1);

            cluster.node(1).admin().repair(PeerId.of(3), PeerId.of(1), WAIT).get();
            assertThat(query(cluster.get(3), "SELECT v FROM t")).isEqualTo(query(cluster.get(1), "SELECT v FROM t"));
        }
    }

    @Test
    void queryWaitsForTheFirstScript() {
        AtomicBoolean added = new AtomicBoolean();
        try (var cluster = TestCluster.start(3, (_, builder) -> {
            builder.mount(Coordination.create().mount());
            return added.get() ? SqlMachine.addTo(builder, FIRST) : null;
        })) {
            added.set(true);
            cluster.restart(1);
            cluster.await(() -> cluster.node(1).status().ready());
            var count = Sqlite.query(cluster.get(1), db -> execute(db, "SELECT count(*) FROM t"), WAIT);
            cluster.restart(2);
            cluster.restart(3);
            assertThat(count.join()).isEqualTo("0");
        }
    }

    @Test
    void testkitReplaysTheScriptsInItsChecks() throws Exception {
        release = new String[] {FIRST, SECOND};
        try (var cluster = start(1)) {
            cluster.get(1).propose(INSERT, WAIT).get();
            cluster.assertStateSurvivesCrash();
            cluster.assertStateSurvivesRestore();
        }
    }

    @Test
    @Tag("integration")
    void simulationRunsAllScripts() {
        Simulation.typed(SqlMachine.CODEC, () -> new SqlMachine(FIRST, SECOND))
                .commands(random -> new Run("INSERT INTO t (v, extra) VALUES (" + random.nextInt(20) + ", random())"))
                .checkEach(state -> assertThat(
                                Sqlite.<String>read(state, db -> execute(db, "SELECT count(extra) FROM t")))
                        .isNotEqualTo("0"))
                .build()
                .run(1);
    }

    @Test
    void querySeesOneCommitAndItsDeadlineInterruptsIt() {
        try (var cluster = start(1)) {
            var mount = cluster.get(1);
            String count = "SELECT count(*) FROM t";
            assertThat(query(mount, count)).isEqualTo("0");
            assertThat(Sqlite.query(
                                    mount,
                                    db -> {
                                        mount.propose(INSERT, WAIT).join();
                                        db.commit();
                                        return query(mount, count) + " " + execute(db, count);
                                    },
                                    WAIT)
                            .join())
                    .isEqualTo("1 0");

            String endless = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i FROM n) SELECT count(*) FROM n";
            var all = Stream.generate(() -> Sqlite.query(mount, db -> execute(db, endless), Duration.ofMillis(300)))
                    .limit(QueryView.OPEN_MAX)
                    .toList();
            all.forEach(each -> assertThatThrownBy(each::join).hasCauseInstanceOf(DeadlinePassedException.class));
            assertThat(query(mount, count)).isEqualTo("1");
        }
    }
}
