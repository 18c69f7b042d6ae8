package io.zab.sqlite;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Storage;
import io.zab.sqlite.SqlMachine.Run;
import io.zab.testkit.cluster.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the manual's steps to erase deleted data, on nodes with SQLite. */
@Tag("long")
@Timeout(300)
class DeletedRowsTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String SECRET = "ada@example.com";
    private static final String COLUMNS = " (id INTEGER PRIMARY KEY, name, mail UNIQUE)";
    private static final String SCHEMA = "CREATE TABLE t" + COLUMNS;
    private static final String REBUILD =
            "CREATE TABLE n" + COLUMNS + "; INSERT INTO n SELECT * FROM t; DROP TABLE t; ALTER TABLE n RENAME TO t";

    private volatile String[] release = {SCHEMA};

    private static boolean holdsSecret(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, ISO_8859_1).contains(SECRET)) {
                    return true;
                }
            }
        } catch (NoSuchFileException | UncheckedIOException _) {
            return true; // The search was incomplete.
        }
        return false;
    }

    private static void restartEach(TestCluster<?> cluster) {
        for (int id : cluster.ids()) {
            cluster.restart(id);
            cluster.await(() -> cluster.node(id).health().ready().ok());
        }
    }

    @Test
    void deletedRowStaysUntilItsTableIsRebuiltAndTheNodesRestartAndTakeSnapshots(@TempDir Path root) throws Exception {
        try (var cluster = TestCluster.start(
                3,
                (id, builder) ->
                        SqlMachine.addTo(builder.storage(Storage.directory(root.resolve("data/" + id))), release))) {
            cluster.get(1)
                    .propose(new Run("INSERT INTO t VALUES (1, 'Ada', '" + SECRET + "'), (2, 'Bob', 'none')"), WAIT)
                    .get();
            cluster.get(1).propose(new Run("DELETE FROM t WHERE id = 1"), WAIT).get();
            cluster.node(1).admin().backup(root.resolve("early"), WAIT).get();
            assertThat(holdsSecret(root.resolve("early"))).isTrue();

            release = new String[] {SCHEMA, REBUILD};
            restartEach(cluster);
            cluster.await(() -> cluster.get(1).activeVersion() == 2);
            cluster.node(1).admin().backup(root.resolve("clean"), WAIT).get();
            assertThat(holdsSecret(root.resolve("clean"))).isFalse();
            assertThat(holdsSecret(root.resolve("data"))).isTrue();

            restartEach(cluster);
            for (int id : cluster.ids()) {
                cluster.node(id).admin().takeSnapshot(WAIT).get();
                cluster.node(id).admin().takeSnapshot(WAIT).get();
            }
            cluster.await(() -> !holdsSecret(root.resolve("data")));
            assertThat(cluster.get(1)
                            .propose(new Run("SELECT name FROM t"), WAIT)
                            .get())
                    .isEqualTo("Bob");
        }
        assertThat(holdsSecret(root.resolve("data"))).isFalse();
    }
}
