package io.zab.sqlite;

import static io.zab.sqlite.SharedBackups.WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.Mount;
import io.zab.PeerId;
import io.zab.Storage;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.embedded.Standalone;
import io.zab.embedded.internal.backup.BackupPlan;
import io.zab.embedded.internal.backup.ScheduledBackups;
import io.zab.sqlite.SqlMachine.Run;
import io.zab.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Continuous backups of running nodes, on a share that hangs, fills, vanishes and returns. */
@Timeout(300)
@Tag("integration")
class ContinuousShareTest {
    private static final String LARGE = "x".repeat(200_000);

    private static final String[] SCRIPTS = {"CREATE TABLE t (v)", "ALTER TABLE t ADD w DEFAULT 7"};

    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private SharedBackups nodes;

    @TempDir
    Path root;

    private Zxid start(int size) throws IOException {
        nodes = new SharedBackups(root, size, Duration.ofDays(1), 2);
        nodes.awaitCopied();
        Zxid first = nodes.write(1, "first");
        nodes.assertComplete();
        return first;
    }

    @AfterEach
    void close() {
        resumed.complete(null);
        if (nodes != null) {
            nodes.close();
        }
    }

    private void writeAndCompact(int id, String command, int count) {
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < count; i++) {
                nodes.write(id, command);
            }
            nodes.cluster.node(id).admin().takeSnapshot(WAIT).join();
        }
    }

    private Zxid loadAt(Zxid zxid) {
        return nodes.load(mount -> Backups.load(nodes.directory, mount, zxid));
    }

    @Test
    void restartsAndSnapshotsNeedNoFurtherBackup() throws IOException {
        Zxid first = start(1);
        writeAndCompact(1, "small", 5);
        nodes.awaitCopied();
        nodes.write(1, "not copied yet");
        nodes.fault = _ -> {
            throw new IOException("the process is gone");
        };
        nodes.kill(1);
        nodes.fault = _ -> {};
        nodes.start(1);
        Zxid last = nodes.write(1, "last");
        nodes.cluster.await(() -> !Backups.verify(nodes.directory).isBefore(last));

        nodes.assertComplete();
        assertThat(nodes.files(".backup")).hasSize(1);
        assertThat(loadAt(first)).isEqualTo(first);
        for (Path file : root.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? nodes.files(".log")
                : List.<Path>of()) {
            assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
    }

    @Test
    void closeCopiesTheLastWrites() throws IOException {
        start(1);
        Zxid last = nodes.write(1, "last");

        nodes.cluster.stop(1);

        assertThat(Backups.verify(nodes.directory)).isGreaterThanOrEqualTo(last);
    }

    @Test
    void idleCopyWaitsWithoutADeadlineAndHasNoLag() throws IOException {
        start(1);

        nodes.cluster.await(() -> nodes.lag(1).isZero()
                && Thread.getAllStackTraces().keySet().stream()
                        .anyMatch(thread ->
                                thread.getName().endsWith("backup-log") && thread.getState() == Thread.State.WAITING));
    }

    @Test
    void hungShareHoldsUpNeitherWritesNorCompactionAndIsFollowedByABackup() throws IOException {
        Zxid first = start(1);
        nodes.fault = _ -> resumed.join();

        writeAndCompact(1, LARGE, 80);

        assertThat(nodes.lag(1)).isPositive();
        nodes.cluster.await(() -> sizeOf(root.resolve("data/log")) < 240L * LARGE.length() * 3 / 4);
        resumed.complete(null);
        nodes.assertComplete();
        assertThat(nodes.files(".backup")).hasSize(2);
        assertThat(loadAt(first)).isEqualTo(first);
        assertThatThrownBy(() -> loadAt(first.plus(20))).hasMessageContaining("do not cover");
    }

    @Test
    void failureAtAnyCallLosesNothing() throws IOException {
        Zxid first = start(1);
        for (String failing : List.of("open", "write", "fsync")) {
            AtomicInteger left = new AtomicInteger(1);
            nodes.fault = call -> {
                if (call.equals(failing) && left.getAndDecrement() > 0) {
                    throw new IOException("the share has failed");
                }
            };
            nodes.write(1, failing);
            nodes.assertComplete();
            assertThat(left.get()).isNotPositive();
        }

        assertThat(nodes.files(".backup")).hasSize(1);
        assertThat(loadAt(first.plus(1))).isEqualTo(first.plus(1));
    }

    @Test
    void vanishedShareGetsABackupAndTheReturnedOneItsMissingLog() throws IOException {
        start(1);
        Path away = Files.move(nodes.directory, root.resolve("away"));
        Zxid meanwhile = nodes.write(1, "into the empty mount point");
        nodes.assertComplete();

        Files.move(nodes.directory, root.resolve("mount point"));
        Files.move(away, nodes.directory);
        nodes.write(1, "after the return");

        nodes.assertComplete();
        assertThat(nodes.files(".backup")).hasSize(1);
        assertThat(loadAt(meanwhile)).isEqualTo(meanwhile);
    }

    @Test
    void deletedBackupIsReplacedAtTheNextWrite() throws IOException {
        start(1);
        Files.delete(nodes.files(".backup").getFirst());

        nodes.write(1, "without a backup");

        nodes.assertComplete();
    }

    @Test
    void logFilesGiveWayToABackupOnAFullShare() throws IOException {
        Zxid first = start(1);
        nodes.share.limit(() -> 1_000_000 - sizeOf(nodes.directory));

        for (int i = 0; i < 3; i++) {
            nodes.write(1, LARGE);
            nodes.write(1, LARGE);
            nodes.assertComplete();
        }

        assertThat(sizeOf(nodes.directory)).isLessThanOrEqualTo(1_000_000);
        assertThatThrownBy(() -> loadAt(first.plus(1))).hasMessageContaining("do not cover");
    }

    @Test
    void shareThatOthersHaveFilledKeepsItsFilesAndShowsALag() throws IOException {
        Zxid first = start(1);
        nodes.share.limit(() -> 0);
        int before = nodes.calls.get();
        nodes.write(1, LARGE);
        nodes.cluster.await(() -> nodes.calls.get() > before && nodes.lag(1).toSeconds() >= 3);

        assertThat(loadAt(first)).isEqualTo(first);
        nodes.share.limit(null);
        nodes.assertComplete();
    }

    private static long sizeOf(Path folder) throws IOException {
        return SharedBackups.filesIn(folder).stream()
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    @Test
    void repairedNodeWritesABackup() throws IOException {
        start(3);

        nodes.cluster
                .node(1)
                .admin()
                .forceRepair(PeerId.of(2), PeerId.of(1), WAIT)
                .join();

        nodes.cluster.await(() -> nodes.files("-2.backup").size() == 2);
        nodes.assertComplete();
    }

    @Test
    void logAcrossAChangeOfVotersRestores() throws IOException {
        start(3);
        int spare = nodes.cluster.addSpares(1).getFirst();
        nodes.cluster.changeVoters(VoterChange.create().add(spare));
        nodes.write(1, "with four voters");
        nodes.assertComplete();
        long hash = nodes.live.lastEntry().getValue().hash();

        nodes.cluster.restore(nodes.copyTo(root.resolve("image")));

        assertThat(nodes.cluster.get(1).read(trail -> trail.hash).join()).isEqualTo(hash);
    }

    private static Mount<Run, String, SqlMachine> database(int version) {
        return Mount.of(2, "sql", version, SqlMachine.CODEC, new SqlMachine(Arrays.copyOf(SCRIPTS, version)));
    }

    @Test
    void databaseIsRestoredAndLoadedAcrossAMigration() throws Exception {
        AtomicInteger version = new AtomicInteger(1);
        BackupPlan plan = new BackupPlan(root.resolve("share"), Duration.ofDays(1), 1, true);
        try (var cluster = TestCluster.start(1, builder -> {
            var mount = database(version.get());
            builder.storage(Storage.directory(root.resolve("data"))).mount(mount);
            return mount;
        })) {
            Zxid old;
            try (var backups = ScheduledBackups.start(cluster.node(1), plan)) {
                cluster.await(() -> backups.overdue().isZero());
                cluster.get(1).propose(new Run("INSERT INTO t VALUES (1)")).join();
                old = cluster.node(1).status().appliedZxid();
            }
            version.set(2);
            cluster.restart(1);
            try (var _ = ScheduledBackups.start(cluster.node(1), plan)) {
                cluster.await(() -> cluster.get(1).activeVersion() == 2);
                cluster.get(1).propose(new Run("INSERT INTO t VALUES (2, 20)")).join();
                Zxid last = cluster.node(1).readBarrier().join();
                cluster.await(() -> !Backups.verify(plan.directory()).isBefore(last));
            }
            cluster.stop(1);

            SqlMachine earlier = new SqlMachine(SCRIPTS);
            Backups.load(plan.directory(), Mount.of(2, "sql", 2, SqlMachine.CODEC, earlier), old);
            String sum = Sqlite.read(earlier, db -> SqlMachine.execute(db, "SELECT sum(v) FROM t"));
            earlier.close();
            assertThat(sum).isEqualTo("1");

            Zxid end = Backups.verify(plan.directory());
            Backups.restore(plan.directory(), root.resolve("restored"), "second", 1, end, 1 << 27);
            var restored = database(2);
            try (var _ = Standalone.start(ZabNode.builder()
                    .cluster("second")
                    .dataDir(root.resolve("restored"))
                    .mount(restored))) {
                assertThat(Sqlite.query(restored, db -> SqlMachine.execute(db, "SELECT sum(v + w) FROM t"), WAIT)
                                .get())
                        .isEqualTo("30");
            }
        }
    }
}
