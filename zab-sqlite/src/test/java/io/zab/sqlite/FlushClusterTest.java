package io.zab.sqlite;

import static io.zab.sqlite.PausedSyncs.PAGES;
import static io.zab.sqlite.PausedSyncs.WAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Mount;
import io.zab.Role;
import io.zab.sqlite.SqlMachine.Run;
import io.zab.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each test begins while node 1 writes the local copy for a backup, which has held 9 MB back in the WAL. */
@Timeout(300)
@Tag("integration")
class FlushClusterTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Scripts SCHEMA = Scripts.of("CREATE TABLE t AS SELECT zeroblob(9e6) AS v");
    private static final String COUNT = "SELECT count(*) FROM t";

    @TempDir
    Path root;

    private final PausedSyncs syncs = new PausedSyncs();
    private final CompletableFuture<Boolean> copying = new CompletableFuture<>();
    private final CompletableFuture<Boolean> mayCopy = new CompletableFuture<>();
    private TestCluster<Mount<Run, String, SqlMachine>> cluster;
    private CompletableFuture<?> backup;

    @BeforeEach
    void beginBackup() throws Exception {
        cluster = TestCluster.start(1, builder -> {
            SqlMachine machine = new SqlMachine(SCHEMA);
            machine.fsync = this::force;
            var mount = Mount.of(1, "sql", 1, SqlMachine.CODEC, machine);
            builder.mount(mount);
            return mount;
        });
        assertThat(run(COUNT)).isEqualTo("1");
        backup = cluster.node(1).admin().backup(root.resolve("backup"), WAIT);
        copying.get(1, TimeUnit.MINUTES);
        run("INSERT INTO t SELECT v FROM t");
        Sqlite.query(cluster.get(1), db -> SqlMachine.execute(db, COUNT), WAIT).get();
    }

    private void force(Path file, AsynchronousFileChannel channel) throws IOException {
        if (Thread.currentThread().getName().equals("zab-sqlite-copy")) {
            copying.complete(true);
            mayCopy.join();
        }
        syncs.force(file, channel);
    }

    @AfterEach
    void close() {
        mayCopy.complete(true);
        syncs.resumeAll();
        cluster.close();
    }

    private String run(String sql) throws Exception {
        return cluster.get(1).propose(new Run(sql), WAIT).get();
    }

    @Test
    void neitherACancelledBackupNorTheNextOneWaitsForTheFlush() throws Exception {
        backup.cancel(true);
        mayCopy.complete(true);
        syncs.next(WAL).succeed();
        syncs.next(PAGES);

        run("INSERT INTO t VALUES (3)");
        cluster.await(() -> cluster.node(1)
                .admin()
                .backup(root.resolve("next"), WAIT)
                .handle((_, busy) -> busy == null)
                .get());

        assertThat(root.resolve("backup")).doesNotExist();
        syncs.resumeAll();
        cluster.restore(root.resolve("next"));
        assertThat(run(COUNT)).isEqualTo("3");
    }

    @Test
    void failedFlushStopsTheNodeAndARestartHasEveryWrite() throws Exception {
        mayCopy.complete(true);
        backup.get();
        syncs.next(WAL).succeed();
        syncs.next(PAGES).fail();

        cluster.await(() -> {
            var _ = cluster.get(1).propose(new Run(COUNT), WAIT);
            return cluster.node(1).status().role() == Role.STOPPED;
        });

        cluster.restart(1);
        assertThat(run(COUNT)).isEqualTo("2");
    }

    @Test
    void failedFlushStopsAnIdleNode() throws Exception {
        mayCopy.complete(true);
        backup.get();
        syncs.next(WAL).succeed();
        syncs.next(PAGES).fail();

        cluster.await(() -> cluster.node(1).status().role() == Role.STOPPED);

        var live = cluster.node(1).health().live();
        assertThat(live.ok()).isFalse();
        assertThat(live.toString()).contains("could not sync", "Input/output error");
        cluster.restart(1);
        assertThat(run(COUNT)).isEqualTo("2");
    }

    @Test
    void crashDuringTheLocalCopyLosesNoWrite() throws Exception {
        var killed = CompletableFuture.runAsync(() -> cluster.kill(1));
        assertThat(backup.handle((_, failure) -> failure).get()).isNotNull();
        syncs.resumeAll();
        mayCopy.complete(true);
        killed.get();

        cluster.start(1);

        assertThat(run(COUNT)).isEqualTo("2");
        assertThat(root.resolve("backup")).doesNotExist();
    }
}
