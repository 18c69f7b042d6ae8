package io.zab.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Mount;
import io.zab.NodeListener;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.sqlite.SqlMachine.Run;
import io.zab.transport.InMemoryNetwork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
@Tag("integration")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Open files cannot be deleted")
class CleanedObserverTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String SCHEMA = "CREATE TABLE t (v)";

    private final InMemoryNetwork network = new InMemoryNetwork();

    private ZabNodeBuilder node(int id, Mount<Run, String, SqlMachine> mount) {
        return ZabNode.builder()
                .id(id)
                .peers("1=node1:1")
                .transport(network.transport(id))
                .dynamicMembership()
                .mount(mount);
    }

    private static String query(Mount<Run, String, SqlMachine> mount, String sql) {
        return Sqlite.query(mount, db -> SqlMachine.execute(db, sql), WAIT).join();
    }

    @ParameterizedTest
    @CsvSource({"*, true", "*, false", "*.sqlite, true", "*-wal, true"})
    void observerWithDeletedFilesFailsItsLivenessCheckAndKeepsRunning(
            String deleted, boolean checkpoints, @TempDir Path root) throws Exception {
        var writes = SqlMachine.mount(SCHEMA);
        var reads = SqlMachine.mount(SCHEMA);
        CompletableFuture<Throwable> fatal = new CompletableFuture<>();
        NodeListener listener = new NodeListener() {
            @Override
            public void onFatalError(Throwable cause) {
                fatal.complete(cause);
            }
        };
        try (ZabNode voter = node(1, writes).dataDir(root.resolve("data")).start()) {
            writes.propose(new Run("INSERT INTO t VALUES (7)"), WAIT).get();
            voter.admin().takeSnapshot(WAIT).get();
            try (ZabNode observer = node(9, reads)
                    .observer()
                    .scratchDir(root)
                    .checkpoints(checkpoints)
                    .addListener(listener)
                    .start()) {
                Path file = Path.of(query(reads, "SELECT file FROM pragma_database_list"));
                assertThat(observer.health().live().ok()).isTrue();

                try (var files = Files.newDirectoryStream(file.getParent(), deleted)) {
                    for (Path each : files) {
                        Files.deleteIfExists(each);
                    }
                }

                long end = System.nanoTime() + WAIT.toNanos();
                while (observer.health().live().ok() && System.nanoTime() - end < 0) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
                }
                assertThat(observer.health().live().ok()).isFalse();
                assertThat(observer.readBarrier(WAIT)).succeedsWithin(WAIT);
                assertThat(fatal).isNotDone();
                assertThat(observer.health().live().reason()).contains("was deleted");
            }
            assertThat(query(writes, "SELECT v FROM t")).isEqualTo("7");
        }
    }

    @Test
    void observerDoesNotNeedItsSharedMemoryFile(@TempDir Path root) throws Exception {
        SqlMachine state = new SqlMachine(SCHEMA);
        var writes = Mount.of(1, "sql", 1, SqlMachine.CODEC, new SqlMachine(SCHEMA));
        var reads = Mount.of(1, "sql", 1, SqlMachine.CODEC, state);
        try (ZabNode voter = node(1, writes).dataDir(root.resolve("data")).start();
                ZabNode observer = node(9, reads).observer().scratchDir(root).start()) {
            voter.awaitReady(WAIT);
            Path file = Path.of(query(reads, "SELECT file FROM pragma_database_list"));

            Files.delete(Path.of(file + "-shm"));

            assertThat(state.replicaFiles()).isNotEmpty().allMatch(name -> Files.exists(file.resolveSibling(name)));
            reads.propose(new Run("INSERT INTO t VALUES (7)"), WAIT).get();
            assertThat(query(reads, "SELECT v FROM t")).isEqualTo("7");
            try (Connection fresh = SqlMachine.plain(file)) {
                assertThat(SqlMachine.execute(fresh, "SELECT v FROM t")).isEqualTo("7");
            }
            assertThat(observer.health().live().ok()).isTrue();
        }
    }
}
