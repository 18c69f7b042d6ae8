package io.zab.runtime.ondisk;

import static io.zab.runtime.ondisk.TallyCluster.WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.Codec;
import io.zab.DataDirectoryException;
import io.zab.Mount;
import io.zab.Role;
import io.zab.SalvagePlan;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.runtime.ondisk.TallyCluster.Add;
import io.zab.storage.RepairFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups, salvages and loads of a typed state machine on disk, whose database is ahead of its checkpoint. */
@Timeout(120)
class OnDiskBackupTest {
    @TempDir
    Path root;

    private TallyCluster cluster;
    private Path directory;
    private Path file;
    private Mount<Add, Long, Tally> mount;
    private ZabNode node;
    private Zxid first;
    private Zxid last;

    private static Mount<Add, Long, Tally> mountOf(Tally tally) {
        return Mount.of(2, "tally", 1, Codec.records(Add.class), tally);
    }

    @BeforeEach
    void write() throws IOException {
        cluster = new TallyCluster(root, 1);
        directory = cluster.directory(1);
        file = Files.createDirectory(root.resolve("backups")).resolve("backup");
        start(directory);
        mount.propose(new Add(1), WAIT).join();
        cluster.checkpoint();
        first = mount.proposeWithZxid(new Add(10), WAIT).join().zxid();
        last = mount.proposeWithZxid(new Add(100), WAIT).join().zxid();
    }

    private void start(Path in) {
        mount = mountOf(new Tally());
        cluster.start(1, cluster.builder(1).dataDir(in).mount(mount), _ -> {});
        node = cluster.nodes.get(1);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static long load(Path source) {
        Tally tally = new Tally();
        Backups.load(source, mountOf(tally));
        tally.close();
        assertThat(tally.violations).isEmpty();
        return tally.committedTotal();
    }

    private static List<Mount<?, ?, ?>> newMounts() {
        return List.of(TallyCluster.sum(), mountOf(new Tally()));
    }

    @Test
    void backupHoldsTheWholeStateAndRestoresIntoANewDatabase() {
        Zxid zxid = node.admin().backup(file, WAIT).join();
        cluster.stop(1);
        Path restored = root.resolve("restored");

        Backups.restore(file, restored, "default", 1, zxid, 1L << 27);

        for (long expected : List.of(112L, 113L)) {
            start(restored);
            assertThat(mount.propose(new Add(1), WAIT).join()).isEqualTo(expected);
            cluster.checkpoint();
            cluster.stop(1);
        }
    }

    @Test
    void salvagedLogIsRestoredIntoADatabaseInSeveralCommits() {
        cluster.stop(1);
        Path plain = root.resolve("plain");
        cluster.start(
                1, cluster.builder(1).dataDir(plain).stateMachine(new Tally()).checkpoints(false), _ -> {});
        Zxid end = Zxid.NONE;
        for (int i = 0; i < 5; i++) {
            end = cluster.nodes.get(1).propose(new byte[600_000], WAIT).join().zxid();
        }
        cluster.stop(1);
        Backups.salvageUpTo(plain, Backups.planSalvage(plain, end), file);
        Backups.restore(file, cluster.directory(2), "default", 1, end, 1L << 27);
        List<Long> commits = new CopyOnWriteArrayList<>();
        Tally tally = new Tally() {
            @Override
            public void commit(byte[] bookmark) {
                super.commit(bookmark);
                commits.add(committedTotal());
            }
        };

        cluster.start(1, cluster.builder(1).dataDir(cluster.directory(2)).stateMachine(tally), _ -> {});

        cluster.awaitReady(1);
        assertThat(commits).startsWith(2L, 4L, 5L);
    }

    @Test
    void failedLoadClosesItsDatabase() {
        cluster.stop(1);
        Tally tally = new Tally();

        assertThatThrownBy(() -> Backups.load(directory, Mount.of(7, "other", 1, Codec.records(Add.class), tally)))
                .hasMessageContaining("has no data");

        assertThat(tally.open).isFalse();
        assertThat(tally.folder).doesNotExist();
    }

    @Test
    void loadRefusesANodeThatIsOutOfServiceUntilItsStateIsAccepted() throws IOException {
        cluster.stop(1);
        Path marker = Files.createFile(directory.resolve(RepairFiles.MARKER));

        assertThatThrownBy(() -> load(directory))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContainingAll(directory + " differed", "delete the file diverged");

        Files.delete(marker);
        assertThat(load(directory)).isEqualTo(111);
    }

    @Test
    void checkpointIsNotABackup() {
        cluster.stop(1);
        List<Path> snapshots = TallyCluster.list(directory.resolve("snapshots"));

        assertThatThrownBy(() -> Backups.verify(snapshots.get(0))).hasMessageContaining("is a checkpoint");
    }

    @Test
    void salvageAndLoadApplyEachCommandOnceToACopy() throws IOException {
        cluster.stop(1);
        Path stored = cluster.databases(1).get(0).resolve(Tally.FILE);
        byte[] before = Files.readAllBytes(stored);

        Backups.salvage(directory, null, newMounts(), file);

        assertThat(load(file)).isEqualTo(111);
        assertThat(load(directory)).isEqualTo(111);
        assertThat(stored).hasBinaryContent(before);
        assertThat(TallyCluster.list(file.getParent())).containsExactly(file);
    }

    @Test
    void salvageNeedsTheStateMachineOnDisk() {
        cluster.stop(1);
        SalvagePlan plan = Backups.planSalvage(directory, last);

        assertThatThrownBy(() -> Backups.salvage(directory, null, List.of(TallyCluster.sum()), file))
                .hasMessageContaining("mount 2 is in a database");
        assertThatThrownBy(() -> Backups.salvageUpTo(directory, plan, file))
                .hasMessageContaining("with its state machines");
        assertThat(file).doesNotExist();
    }

    @Test
    void salvageEndsBeforeACommandThatThrowsButNotBeforeTheDatabase() {
        cluster.stop(1);
        start(directory);
        Zxid kept = mount.proposeWithZxid(new Add(1000), WAIT).join().zxid();
        var _ = mount.propose(new Add(-1), WAIT);
        cluster.await("the node has stopped", () -> node.status().role() == Role.STOPPED);
        cluster.stop(1);

        assertThatThrownBy(() ->
                        Backups.salvageUpTo(directory, null, newMounts(), Backups.planSalvage(directory, first), file))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("already holds the commands up to");
        Backups.salvageUpTo(directory, null, newMounts(), Backups.planSalvage(directory, kept), file);

        assertThat(load(file)).isEqualTo(1111);
    }

    @Test
    void salvageOfAQuarantineWithoutItsLogKeepsTheDatabaseOnceConfirmed() throws IOException {
        cluster.stop(1);
        FolderTree.delete(directory.resolve("log"));
        start(directory);
        cluster.stop(1);
        Path quarantine = directory.resolve("quarantine/1");

        assertThatThrownBy(() -> Backups.salvage(quarantine, null, newMounts(), file))
                .hasMessageContaining("may be ahead of the other mounts");
        Backups.salvage(
                quarantine,
                null,
                newMounts(),
                file,
                Backups.planSalvage(quarantine).zxid());

        assertThat(load(file)).isEqualTo(111);
    }
}
