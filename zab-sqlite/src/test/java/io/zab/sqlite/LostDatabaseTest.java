package io.zab.sqlite;

import static io.zab.sqlite.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.Mount;
import io.zab.Role;
import io.zab.StorageLowException;
import io.zab.ZabNode;
import io.zab.sqlite.SqlMachine.Run;
import io.zab.transport.InMemoryNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Another program deletes or replaces the SQLite files of a running voter. */
@Timeout(180)
@Tag("integration")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Open files cannot be deleted")
class LostDatabaseTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String SCHEMA = "CREATE TABLE t (v)";
    private static final String COUNT = "SELECT count(*) FROM t";

    private record Voter(ZabNode node, Mount<Run, String, SqlMachine> mount, SqlMachine state) {
        Path folder() {
            return state.opened().folder();
        }

        CompletableFuture<String> count() {
            return Sqlite.query(mount, db -> SqlMachine.execute(db, COUNT), WAIT);
        }
    }

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final List<ZabNode> nodes = new ArrayList<>();
    private int rows;

    @TempDir
    private Path root;

    @AfterEach
    void close() {
        nodes.forEach(ZabNode::close);
    }

    private Voter start(int id, String peers) {
        var state = new SqlMachine(SCHEMA);
        var mount = Mount.of(1, "sql", 1, SqlMachine.CODEC, state);
        nodes.add(ZabNode.builder()
                .id(id)
                .peers(peers)
                .transport(network.transport(id))
                .dataDir(root.resolve("data-" + id))
                .mount(mount)
                .start());
        return new Voter(nodes.getLast(), mount, state);
    }

    private Voter startAlone() throws Exception {
        Voter voter = start(1, "1=a:1");
        insert(voter);
        voter.node.admin().takeSnapshot(WAIT).get();
        return voter;
    }

    private void insert(Voter voter) throws Exception {
        voter.mount
                .propose(new Run("INSERT INTO t VALUES (zeroblob(9000))"), WAIT)
                .get();
        rows++;
    }

    private void insertUntilRefused(Voter voter) throws Exception {
        await(() -> {
            try {
                insert(voter);
                return false;
            } catch (ExecutionException e) {
                assertThat(e).hasCauseInstanceOf(StorageLowException.class);
                return true;
            }
        });
    }

    private static List<Path> files(Voter voter, String glob) throws IOException {
        List<Path> found = new ArrayList<>();
        try (var files = Files.newDirectoryStream(voter.folder(), glob)) {
            files.forEach(found::add);
        }
        return found;
    }

    private void damage(Voter voter, String how, String glob) throws IOException {
        for (Path file : files(voter, glob)) {
            if (how.equals("delete")) {
                Files.delete(file);
            } else {
                Files.move(Files.copy(file, root.resolve("copy")), file, StandardCopyOption.ATOMIC_MOVE);
            }
        }
    }

    private void assertServesAllRows(Voter voter) throws Exception {
        String expected = String.valueOf(rows);
        for (var query : Stream.generate(voter::count).limit(16).toList()) {
            assertThat(query.get()).isEqualTo(expected);
        }
        try (Connection db = Sqlite.dataSource(voter.mount).getConnection()) {
            assertThat(SqlMachine.execute(db, COUNT)).isEqualTo(expected);
        }
        // More copies than there are spare connections.
        for (int round = 0; round < 3; round++) {
            Path backup = Files.createTempDirectory(root, "backup").resolve("backup");
            voter.node.admin().backup(backup, WAIT).get();
            var loaded = new SqlMachine(SCHEMA);
            Backups.load(backup, Mount.of(1, "sql", 1, SqlMachine.CODEC, loaded));
            assertThat(Sqlite.<String>read(loaded, db -> SqlMachine.execute(db, COUNT)))
                    .isEqualTo(expected);
            loaded.close();
        }
        Path file = Files.createTempDirectory(root, "export").resolve("rows.sqlite");
        try (Connection db =
                SqlMachine.plain(Sqlite.export(voter.mount, file, WAIT).get())) {
            assertThat(SqlMachine.execute(db, COUNT)).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({"replace, *", "replace, *.sqlite", "replace, *-wal", "delete, *", "delete, *.sqlite", "delete, *-wal"})
    void soleVoterRefusesWritesAndServesAllRows(String how, String glob) throws Exception {
        Voter voter = startAlone();

        damage(voter, how, glob);

        insertUntilRefused(voter);
        assertThat(voter.node.admin().storageProblem()).contains("database", "backup");
        assertThat(voter.node.health().ready().ok()).isTrue();
        assertServesAllRows(voter);
    }

    @Test
    void nodeWithoutItsDirectorySurvivesASnapshotAndServesAllRows() throws Exception {
        Voter voter = startAlone();
        insert(voter);

        try (Stream<Path> all = Files.walk(root.resolve("data-1"))) {
            all.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
        }

        insertUntilRefused(voter);
        assertThatThrownBy(() -> voter.node.admin().takeSnapshot(WAIT).get()).isInstanceOf(ExecutionException.class);
        assertServesAllRows(voter);
        assertThat(root.resolve("data-1")).doesNotExist();
    }

    @Test
    void replacedDatabaseGetsNoCheckpointSoARestartReplaysTheLog() throws Exception {
        Voter voter = startAlone();
        damage(voter, "replace", "*");
        insertUntilRefused(voter);

        assertThatThrownBy(() -> voter.node.admin().takeSnapshot(WAIT).get()).hasMessageContaining("replaced");
        voter.node.close();

        assertThat(start(1, "1=a:1").count().get()).isEqualTo(String.valueOf(rows));
    }

    @Test
    void nodeQueriesNoCopyOfItsDatabase() throws Exception {
        Voter voter = startAlone();
        damage(voter, "replace", "*");

        insert(voter);

        assertThat(voter.count().get()).isEqualTo("2");
    }

    @Test
    void equalCopiesAreNoLossUntilTheyLackACommit() throws Exception {
        Voter voter = startAlone();
        insert(voter);
        voter.count().get();

        damage(voter, "replace", "*");

        assertThat(voter.state.replicaFilesAreStale()).isFalse();
        insert(voter);
        assertThat(voter.count().get()).isEqualTo("3");
        assertThat(voter.state.replicaFilesAreStale()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "replace"})
    void sharedMemoryFileIsNotNeeded(String how) throws Exception {
        Voter voter = startAlone();

        damage(voter, how, "*-shm");

        insert(voter);
        voter.node.admin().takeSnapshot(WAIT).get();
        assertServesAllRows(voter);
        assertThat(voter.node.admin().storageProblem()).isNull();
    }

    @Test
    void folderThatIsMovedBehindALinkIsNoLoss() throws Exception {
        Voter voter = startAlone();
        Path elsewhere = Files.move(voter.folder(), root.resolve("moved"));
        insertUntilRefused(voter);

        Files.createSymbolicLink(voter.folder(), elsewhere);

        await(() -> voter.node.admin().storageProblem() == null);
        insert(voter);
        assertServesAllRows(voter);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nodeWhoseOpenFilesAreOverwrittenWithOlderOnesStopsAndReplaysItsLog(boolean reads) throws Exception {
        Voter voter = startAlone();
        Map<Path, byte[]> older = new HashMap<>();
        for (Path file : files(voter, "*")) {
            older.put(file, Files.readAllBytes(file));
        }
        insert(voter);
        voter.count().get();

        for (var file : older.entrySet()) {
            Files.write(file.getKey(), file.getValue(), StandardOpenOption.WRITE);
        }

        var request = reads ? voter.count() : voter.mount.propose(new Run(COUNT), WAIT);
        assertThatThrownBy(request::get).isInstanceOf(ExecutionException.class);
        await(() -> voter.node.status().role() == Role.STOPPED);
        assertThat(voter.node.status().failure()).hasStackTraceContaining("overwritten");
        voter.node.close();
        assertThat(start(1, "1=a:1").count().get()).isEqualTo("2");
    }

    @Test
    void leaderWithAReplacedDatabaseGivesWayAndIsNotReady() throws Exception {
        List<Voter> voters =
                Stream.of(1, 2, 3).map(id -> start(id, "1=a:1,2=b:1,3=c:1")).toList();
        for (Voter each : voters) {
            each.node.awaitReady(WAIT);
            insert(each);
        }
        int leader = voters.getFirst().node.status().leader().value();
        Voter damaged = voters.get(leader - 1);
        Voter other = voters.get(leader % 3);

        damage(damaged, "replace", "*");
        insert(other);

        await(() -> damaged.node.status().role() == Role.FOLLOWING
                && damaged.node.health().ready().reason().contains("replaced"));
        assertThat(damaged.node.health().ready().ok()).isFalse();
        insert(other);
        assertServesAllRows(damaged);
    }
}
