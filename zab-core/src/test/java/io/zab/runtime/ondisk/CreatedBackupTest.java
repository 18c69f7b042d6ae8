package io.zab.runtime.ondisk;

import static io.zab.runtime.ondisk.TallyCluster.WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.Codec;
import io.zab.DatabaseFiles;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.ZabException;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.runtime.ondisk.TallyCluster.Add;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Existing data as the first state of a cluster. */
@Timeout(120)
class CreatedBackupTest {
    @TempDir
    Path root;

    private Path old;
    private Path file;

    @BeforeEach
    void createOldDatabase() throws IOException {
        old = FileTally.create(root.resolve("old"), 1000);
        file = root.resolve("backup");
    }

    private static Mount<Add, Long, Tally> mountOf(Tally tally) {
        return Mount.of(2, "tally", 3, Codec.records(Add.class), tally);
    }

    @Test
    void folderInWhichTheStoreFindsNothingIsRefused() throws IOException {
        Path parent = Files.createDirectory(root.resolve("parent"));
        Files.move(old, parent.resolve("store"));

        assertThatThrownBy(() -> Backups.create(mountOf(new FileTally()), DatabaseFiles.ofClosed(parent), file))
                .hasMessageContaining("finds no data in " + parent);
        assertThat(root.toFile().list()).containsExactly("parent");
    }

    @Test
    void adoptedMountIsWrittenSalvagedAndLoadedWhileItsSourceStaysUnchanged() throws IOException {
        byte[] before = Files.readAllBytes(old.resolve(Tally.FILE));
        var mount = mountOf(new FileTally());
        Zxid zxid = Backups.create(mount, DatabaseFiles.ofClosed(old), file);
        Path salvaged = root.resolve("salvaged");
        try (var cluster = new TallyCluster(root, 1)) {
            Backups.restore(file, cluster.directory(1), "default", 1, zxid, 1L << 27);
            cluster.start(1, cluster.builder(1).dataDir(cluster.directory(1)), builder -> builder.mount(mount));
            assertThat(mount.propose(new Add(1), WAIT).join()).isEqualTo(1001);
            cluster.checkpoint();
            mount.propose(new Add(1), WAIT).join();
            cluster.stop(1);
            Backups.salvage(
                    cluster.directory(1), null, List.of(TallyCluster.sum(), mountOf(new FileTally())), salvaged);
        }

        Tally loaded = new FileTally();
        Backups.load(salvaged, mountOf(loaded));
        loaded.close();
        assertThat(loaded.committedTotal()).isEqualTo(1002);
        assertThat(old.resolve(Tally.FILE)).hasBinaryContent(before);
    }

    @ParameterizedTest
    @ValueSource(ints = {4 << 10, 2 << 20})
    void clusterOfAnUntypedStateTakesItsOwnPayloadLimitAndFurtherMounts(int limit) {
        Zxid zxid = Backups.create(DatabaseFiles.ofClosed(old), file);
        try (var cluster = new TallyCluster(root, 1)) {
            Backups.restore(file, cluster.directory(1), "default", 1, zxid, 1L << 27);
            cluster.start(1, new FileTally(), builder -> builder.payloadBytesMax(limit));
            ZabNode node = cluster.nodes.get(1);
            cluster.write(1);
            cluster.await("the limit applies", () -> node.payloadBytesMax() == limit);
            node.propose(new byte[limit], WAIT).join();
            assertThat(node.read(cluster.tallies.get(1)::committedTotal, WAIT).join())
                    .isEqualTo(1002);
        }
    }

    @Test
    void failureLeavesNoFile() throws IOException {
        Path empty = Files.createDirectory(root.resolve("empty"));
        assertFails(DatabaseFiles.ofClosed(empty), file, "is empty");
        assertFails(DatabaseFiles.ofClosed(root.resolve("missing")), file, "is not a folder");
        assertFails(DatabaseFiles.ofClosed(old.resolve(Tally.FILE)), file, "is not a folder");
        assertFails(DatabaseFiles.ofClosed(old), old.resolve("backup"), "inside the database");
        assertFails(
                DatabaseFiles.snapshot(old, target -> {
                    FileTally.create(target, 1);
                    return DatabaseFiles.Copy.DONE;
                }),
                empty,
                "already exists");
        assertFails(
                out -> {
                    out.write(new byte[1 << 20]);
                    throw new IllegalStateException("a planted failure");
                },
                file,
                "a planted failure");

        assertThat(TallyCluster.list(root)).containsExactly(empty, old);
        assertThat(TallyCluster.list(old)).hasSize(1);
    }

    @Test
    void sourceIsRefusedWhileItIsLocked() throws IOException {
        try (var lock = FileChannel.open(Files.createFile(old.resolve("LOCK")), StandardOpenOption.WRITE)) {
            lock.lock();
            assertFails(DatabaseFiles.ofClosed(old), file, "LOCK is locked");
        }
        assertThat(Backups.create(DatabaseFiles.ofClosed(old), file)).isEqualTo(Backups.verify(file));
    }

    @Test
    void sourceWithOnlyFoldersAndALockFileIsRefused() throws IOException {
        Files.createFile(Files.createDirectories(root.resolve("unused/index")).resolve("write.lock"));
        assertFails(DatabaseFiles.ofClosed(root.resolve("unused")), file, "is empty");
    }

    @Test
    void sourceAtTheRootOfAVolumeIsCopiedWithoutLostAndFound() throws IOException {
        FileTally.create(old.resolve("lost+found"), 1);
        Backups.create(mountOf(new FileTally()), DatabaseFiles.ofClosed(old), file);

        Tally loaded = new FileTally();
        Backups.load(file, mountOf(loaded));
        assertThat(loaded.folder.resolve("lost+found")).doesNotExist();
        loaded.close();
        assertThat(loaded.committedTotal()).isEqualTo(1000);
    }

    private static void assertFails(Snapshot state, Path target, String message) {
        assertThatThrownBy(() -> Backups.create(mountOf(new Tally()), state, target))
                .isInstanceOf(ZabException.class)
                .hasMessageContaining(message);
    }
}
