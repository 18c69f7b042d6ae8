package io.zab.sqlite.compatibility;

import static io.zab.sqlite.compatibility.SqliteFixture.BACKUP;
import static io.zab.sqlite.compatibility.SqliteFixture.DESCRIPTION;
import static io.zab.sqlite.compatibility.SqliteFixture.NODE;
import static io.zab.sqlite.compatibility.SqliteFixture.SCRIPTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens the databases that released versions wrote with {@link SqliteFixtureWriter}. */
@Timeout(120)
class SqliteCompatibilityTest {
    /** Ahead of the clock, so that the restore does not wait. */
    private static final long EPOCH_ABOVE = 1L << 27;

    @TempDir
    private Path directory;

    static List<Path> fixtures() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("../compatibility/sqlite"))) {
            return files.filter(file -> file.toString().endsWith(".zip"))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    void logTailGivesTheRowsAndTheDigestOfTheRelease(Path fixture) throws IOException {
        assertHasTheStateOfTheRelease(unzip(fixture));
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    void backupGivesTheRowsAndTheDigestOfTheRelease(Path fixture) throws IOException {
        Path backup = unzip(fixture).resolveSibling(BACKUP);
        Path dataDir = backup.resolveSibling("restored");
        Backups.restore(backup, dataDir, "fixture", 1, Backups.verify(backup), EPOCH_ABOVE);

        assertHasTheStateOfTheRelease(dataDir);
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    void editOfAScriptThatTheReleaseRanIsRefused(Path fixture) throws IOException {
        Path dataDir = unzip(fixture);
        List<String> edited = List.of("CREATE TABLE other (id)", SCRIPTS.get(1), SCRIPTS.get(2));

        assertThatThrownBy(() -> new SqliteFixture(dataDir, edited).close()).hasMessageMatching("(?is).*script 1.*");
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    void emptyKeepFileSavesAnUnusedFolder(Path fixture) throws IOException {
        Path dataDir = unzip(fixture);
        Path folder = databaseIn(dataDir);
        long owner = UUID.fromString(folder.getFileName().toString()).getMostSignificantBits();
        Path unused = folder.resolveSibling(new UUID(owner, 1).toString());
        SqliteFixture.copy(folder, unused);
        Files.createFile(Path.of(unused + ".keep"));

        assertHasTheStateOfTheRelease(dataDir);

        assertThat(Path.of(unused + ".replaced", "database.sqlite")).isNotEmptyFile();
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    void emptyDiffersFileMarksTheRowsAsOutvoted(Path fixture) throws IOException {
        Path dataDir = unzip(fixture);
        Files.createFile(Path.of(databaseIn(dataDir) + ".differs"));

        try (var database = new SqliteFixture(dataDir, SCRIPTS)) {
            SqliteFixture.await(
                    "the node reports its rows",
                    () -> String.valueOf(database.node.admin().fullCopyProblem())
                            .contains("rows differ"));
        }
    }

    private static void assertHasTheStateOfTheRelease(Path dataDir) throws IOException {
        try (var database = new SqliteFixture(dataDir, SCRIPTS)) {
            assertThat(database.describe())
                    .contains("'tail'")
                    .isEqualTo(Files.readString(dataDir.resolveSibling(DESCRIPTION)));
            assertThat(database.run("INSERT INTO t (v) VALUES ('new')")).isOne();
        }
    }

    private static Path databaseIn(Path dataDir) throws IOException {
        try (Stream<Path> entries = Files.list(dataDir.resolve("state"))) {
            return entries.filter(Files::isDirectory).findAny().orElseThrow();
        }
    }

    /** Returns the data directory. */
    private Path unzip(Path fixture) throws IOException {
        Path root = directory.resolve("fixture");
        try (var archive = FileSystems.newFileSystem(fixture)) {
            SqliteFixture.copy(archive.getPath("/"), root);
        }
        return root.resolve(NODE);
    }
}
