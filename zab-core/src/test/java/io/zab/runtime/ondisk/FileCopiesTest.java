package io.zab.runtime.ondisk;

import static io.zab.runtime.ondisk.TallyCluster.WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.ClusterAdmin;
import io.zab.PeerId;
import io.zab.ReplicaComparison;
import io.zab.Role;
import io.zab.StateDigest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes whose full copies are their databases' files. */
@Timeout(120)
class FileCopiesTest {
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final Tally.Hook FULL_DISK = FileCopiesTest::failAsAFullDisk;

    @TempDir
    Path root;

    private TallyCluster cluster;

    private static void failAsAFullDisk() throws IOException {
        throw new IOException("No space left on device");
    }

    private void startAll(Supplier<Tally> release) {
        cluster = new TallyCluster(root, 3);
        IDS.forEach(id -> start(id, release.get()));
        IDS.forEach(cluster::awaitReady);
        cluster.write(10);
        cluster.checkpoint();
    }

    private void start(int id, Tally tally) {
        cluster.start(id, tally, _ -> {});
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private FileTally tally(int id) {
        return (FileTally) cluster.tallies.get(id);
    }

    private int wipeFollower() throws IOException {
        int id = cluster.follower();
        cluster.stop(id);
        FolderTree.delete(cluster.directory(id));
        return id;
    }

    private ClusterAdmin admin() {
        return cluster.nodes.get(cluster.leader()).admin();
    }

    private void assertCompleteWithoutLeftovers() {
        IDS.forEach(cluster::assertComplete);
        cluster.await(
                "each node has one folder",
                () -> IDS.stream().allMatch(id -> cluster.databases(id).size() == 1));
    }

    @Test
    void emptyNodeGetsTheFilesAndThenRestartsWithoutThem() throws IOException {
        startAll(FileTally::new);
        int id = wipeFollower();
        start(id, new FileTally());
        cluster.write(5);
        assertCompleteWithoutLeftovers();
        assertThat(tally(id).unpacked).hasValue(1);

        cluster.checkpoint();
        cluster.crash(id);
        start(id, new FileTally());
        cluster.assertComplete(id);
        assertThat(tally(id).unpacked).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void comparisonIgnoresTheFilesAndFindsAWrongStateThatARepairReplaces(boolean hasContents) {
        startAll(FileTally::new);
        IDS.forEach(id -> tally(id).hasContents = hasContents);
        IDS.forEach(cluster::assertComplete);
        assertAllAgree();
        int id = cluster.follower();
        tally(id).bias = 1;
        cluster.write(1);
        cluster.await("the wrong result", () -> tally(id).committedTotal() == cluster.total + 1);
        tally(id).bias = 0;

        assertThat(admin().compareReplicas(WAIT).join().differences()).hasSize(1);
        cluster.await(
                "the node is out of service",
                () -> !cluster.nodes.get(id).status().ready());
        admin().repair(PeerId.of(id), PeerId.of(cluster.leader()), WAIT).join();

        assertCompleteWithoutLeftovers();
        assertThat(tally(id).unpacked).hasValue(1);
    }

    @Test
    void filesAreNotComparedEvenIfTheDigestIsTheSnapshot() {
        startAll(() -> new FileTally() {
            @Override
            public StateDigest replicaDigest() {
                return StateDigest.ofSnapshot();
            }
        });
        assertAllAgree();
        IDS.forEach(id -> tally(id).hasContents = false);
        assertAllAgree();
        assertCompleteWithoutLeftovers();
    }

    @Test
    void fullDiskAtTheSenderFailsOnlyTheCopy() {
        startAll(FileTally::new);
        FileTally sender = tally(cluster.leader());
        Path backup = root.resolve("backup");
        sender.onBegin = FULL_DISK;
        assertThatThrownBy(admin().backup(backup, WAIT)::join).hasStackTraceContaining("No space left");
        sender.onBegin = () -> {};
        sender.onFinish = FULL_DISK;
        assertThatThrownBy(admin().backup(backup, WAIT)::join).hasStackTraceContaining("No space left");

        cluster.write(1);
        assertCompleteWithoutLeftovers();
        sender.onFinish = () -> {};
        assertThat(admin().backup(backup, WAIT).join()).isEqualTo(Backups.verify(backup));
    }

    @Test
    void fullDiskAtTheReceiverStopsOnlyThatNodeUntilItRestarts() throws IOException {
        startAll(FileTally::new);
        int id = wipeFollower();
        FileTally receiver = new FileTally();
        receiver.onRead = () -> {
            if (receiver.folder.resolve(Tally.FILE).toFile().length() > 0) {
                FULL_DISK.run();
            }
        };
        start(id, receiver);
        cluster.await(
                "the node has stopped", () -> cluster.nodes.get(id).status().role() == Role.STOPPED);
        assertThat(cluster.nodes.get(id).status().failure()).hasStackTraceContaining("No space left");
        assertThat(receiver.folder).isEmptyDirectory();

        cluster.write(1);
        cluster.stop(id);
        start(id, new FileTally());
        assertCompleteWithoutLeftovers();
    }

    /** Each image is the folder {@code state} at one read, with the unsynced file zeroed. The log is durable by then. */
    @Test
    @Tag("integration")
    void powerLossAtAnyPointOfUnpackingLosesNothing() throws IOException {
        startAll(FileTally::new);
        for (long unpackedBytes : List.of(0L, 1L, 300_000L, (long) FileTally.COPY_BYTES)) {
            int id = wipeFollower();
            Path state = cluster.directory(id).resolve("state");
            Path image = root.resolve("image");
            FileTally receiver = new FileTally();
            receiver.onRead = () -> {
                Path file = receiver.folder.resolve(Tally.FILE);
                if (Files.exists(file) && Files.size(file) >= unpackedBytes) {
                    Files.write(file, new byte[(int) Files.size(file)]);
                    FolderTree.copy(state, image);
                    throw new IOException("the power failed");
                }
            };
            start(id, receiver);
            cluster.await(
                    "the node has stopped", () -> cluster.nodes.get(id).status().role() == Role.STOPPED);
            cluster.stop(id);
            FolderTree.delete(state);
            Files.move(image, state);
            cluster.write(1);

            start(id, new FileTally());

            assertCompleteWithoutLeftovers();
            assertThat(receiver.folder).doesNotExist();
        }
    }

    @Test
    void startDeletesOnlyTheCopiesOfItsOwnDirectory() throws IOException {
        startAll(FileTally::new);
        int id = cluster.follower();
        cluster.stop(id);
        Path folder = tally(id).folder;
        Path own = FileTally.create(CopyFolders.beside(folder), 0);
        Path foreign = FileTally.create(
                CopyFolders.beside(folder.resolveSibling(UUID.randomUUID().toString())), 0);
        Path unrelated = FileTally.create(folder.resolveSibling("notes.copy-1"), 0);

        start(id, new FileTally());

        assertThat(cluster.databases(id)).contains(folder, foreign, unrelated).doesNotContain(own);
    }

    @Test
    @Tag("integration")
    void clusterMovesFromRowsToFilesInTwoRollingReleases() throws IOException {
        startAll(Tally::new);
        for (boolean writesFiles : List.of(false, true)) {
            for (int id : IDS) {
                cluster.stop(id);
                FolderTree.delete(cluster.directory(id));
                FileTally next = new FileTally();
                next.writesFiles = writesFiles;
                start(id, next);
                IDS.forEach(cluster::assertComplete);
                cluster.write(1);
                cluster.checkpoint();
                assertAllAgree();
            }
        }
        assertThat(tally(1).restores).hasValue(1);
        assertThat(tally(3).unpacked).hasValue(1);
    }

    private void assertAllAgree() {
        ReplicaComparison comparison = admin().compareReplicas(WAIT).join();
        assertThat(comparison.checked()).hasSize(3);
        assertThat(comparison.differences()).isEmpty();
    }
}
