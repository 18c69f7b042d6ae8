package io.zab.runtime.ondisk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.DataDirectoryException;
import io.zab.Mount;
import io.zab.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A database that does not belong to the log refuses the start, and stays as it is. */
@Timeout(120)
class WrongDatabaseTest {
    @TempDir
    Path root;

    private TallyCluster cluster;
    private Path directory;
    private Path database;

    /** Leaves copies of the directory from before the first checkpoint, and from after it. */
    @BeforeEach
    void runThreeTimes() throws IOException {
        cluster = new TallyCluster(root, 1);
        directory = cluster.directory(1);
        cluster.startAll(_ -> {});
        cluster.stop(1);
        FolderTree.copy(directory, root.resolve("unused"));
        writeAndStop(cluster);
        FolderTree.copy(directory, root.resolve("older"));
        writeAndStop(cluster);
        database = cluster.databases(1).get(0);
    }

    private static void writeAndStop(TallyCluster nodes) {
        nodes.startAll(_ -> {});
        nodes.write(5);
        nodes.checkpoint();
        nodes.stop(1);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Map<Path, String> stateFiles() throws IOException {
        Map<Path, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory.resolve("state"))) {
            for (Path path : all.toList()) {
                files.put(path, Files.isDirectory(path) ? "" : HexFormat.of().formatHex(Files.readAllBytes(path)));
            }
        }
        return files;
    }

    private void assertRefused(Tally tally, String cause) throws IOException {
        Map<Path, String> before = stateFiles();
        assertThatThrownBy(() -> cluster.start(1, tally, _ -> {}))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContainingAll(cause, "log ends at", "empty directory");
        assertThat(stateFiles()).isEqualTo(before);
        assertThat(directory.resolve("quarantine")).doesNotExist();
    }

    private void replaceLogWith(String copy) throws IOException {
        Files.move(directory.resolve("state"), root.resolve("kept"));
        FolderTree.delete(directory);
        FolderTree.copy(root.resolve(copy), directory);
        FolderTree.delete(directory.resolve("state"));
        Files.move(root.resolve("kept"), directory.resolve("state"));
    }

    @Test
    void missingDatabaseIsRefusedUntilItIsBack() throws IOException {
        Files.move(database, root.resolve("away"));
        assertRefused(new Tally(), "is lost: its folder is missing");

        Files.move(root.resolve("away"), database);
        cluster.start(1);
        cluster.assertComplete(1);
    }

    @Test
    void emptiedDatabaseIsRefused() throws IOException {
        Files.delete(database.resolve(Tally.FILE));
        assertRefused(new Tally(), "is lost");
    }

    @Test
    void unreadableDatabaseIsRefused() throws IOException {
        Files.write(database.resolve(Tally.FILE), new byte[3]);
        assertRefused(new Tally(), "cannot be opened");
    }

    @Test
    void oldCopyIsRefused() throws IOException {
        Path old = root.resolve("older/state").resolve(database.getFileName());
        Files.copy(old.resolve(Tally.FILE), database.resolve(Tally.FILE), StandardCopyOption.REPLACE_EXISTING);
        assertRefused(new Tally(), "is older than the checkpoint");
    }

    @Test
    void databaseOfAnotherNodeIsRefused() throws IOException {
        try (TallyCluster other = new TallyCluster(root.resolve("other"), 1)) {
            writeAndStop(other);
            Files.copy(
                    other.databases(1).get(0).resolve(Tally.FILE),
                    database.resolve(Tally.FILE),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        assertRefused(new Tally(), "is from another node or cluster");
    }

    @Test
    void databaseAheadOfAnOlderLogIsRefused() throws IOException {
        replaceLogWith("older");
        assertRefused(new Tally(), "is ahead of the log");
    }

    @Test
    void directoryFromBeforeTheFirstCheckpointDeletesNothing() throws IOException {
        // A node takes no checkpoint until its database has had a command.
        replaceLogWith("unused");
        assertRefused(new Tally(), "is ahead of the log");
    }

    @Test
    void directoryFromBeforeTheMigrationDeletesNothing() throws IOException {
        cluster.start(1, new Tally(), builder -> builder.checkpoints(false));
        cluster.write(1);
        cluster.checkpoint();
        cluster.write(5);
        cluster.stop(1);
        FolderTree.copy(directory, root.resolve("full"));
        // The first checkpoint of the new folder lies within the copy's log.
        writeAndStop(cluster);

        replaceLogWith("full");

        assertRefused(new Tally(), "is ahead of the log");
    }

    @Test
    void databaseWithoutALogIsQuarantined() throws IOException {
        for (Path entry : TallyCluster.list(directory)) {
            if (!entry.endsWith("state")) {
                FolderTree.delete(entry);
            }
        }

        cluster.start(1);

        assertThat(cluster.nodes.get(1).status().quarantine()).isEqualTo("quarantine/1");
        assertThat(directory
                        .resolve("quarantine/1/state")
                        .resolve(database.getFileName())
                        .resolve(Tally.FILE))
                .exists();
    }

    @Test
    void lostLogIsDetectedBeforeTheFirstCheckpoint() throws IOException {
        FolderTree.delete(directory);
        new StateFolders(Files.createDirectories(directory.resolve("state")), 7, new Tally(), (_, _) -> {}).create();

        cluster.start(1);

        assertThat(cluster.nodes.get(1).status().quarantine()).isEqualTo("quarantine/1");
    }

    private Path createApplicationFolder() throws IOException {
        return Files.createDirectories(directory.resolve("state/" + UUID.randomUUID() + "/index"));
    }

    @Test
    void applicationFolderDoesNotMakeANewDirectoryCorrupt() throws IOException {
        FolderTree.delete(directory);
        Path own = createApplicationFolder();

        cluster.start(1);

        assertThat(directory.resolve("quarantine")).doesNotExist();
        assertThat(own).exists();
    }

    @Test
    void quarantineLeavesAnApplicationFolderInPlace() throws IOException {
        Path own = createApplicationFolder();
        Files.delete(directory.resolve("meta"));

        cluster.start(1);

        assertThat(database).doesNotExist();
        assertThat(own).exists();
    }

    @Test
    void startDeletesOwnPartialFoldersUnopenedAndKeepsThoseOfOthers() throws IOException {
        String name = database.getFileName().toString();
        Path partial = Files.createDirectory(database.resolveSibling(name.substring(0, 24) + "000000000000"));
        Files.write(partial.resolve(Tally.FILE), new byte[3]);
        Path foreign = Files.createDirectory(database.resolveSibling("00000000-0000-0000-0000-000000000000"));

        cluster.start(1);

        cluster.assertComplete(1);
        assertThat(cluster.databases(1)).containsExactlyInAnyOrderElementsOf(List.of(database, foreign));
    }

    @Test
    void databaseOutsideItsFolderIsRefused() {
        Tally misplaced = new Tally() {
            @Override
            public byte[] open(Path ignored) throws IOException {
                return super.open(database);
            }
        };

        assertThatThrownBy(() -> cluster.start(1, misplaced, _ -> {}))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("open returned a bookmark for an empty folder");
    }

    @Test
    void secondDatabaseIsRefused() {
        var second = Mount.of(2, "second", 1, Codec.records(TallyCluster.Add.class), new Tally());

        assertThatThrownBy(() -> cluster.start(1, new Tally(), builder -> builder.mount(second)))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("stateMachine(...) and mount 2 both keep their state on disk");
    }
}
