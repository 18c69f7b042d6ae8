package io.zab.sqlite.compatibility;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.ZabNode;
import io.zab.sqlite.Scripts;
import io.zab.sqlite.Sqlite;
import io.zab.sqlite.SqliteStateMachine;
import io.zab.transport.InMemoryNetwork;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The node that writes and reads the SQLite fixtures.
 *
 * <p>This class is also compiled against the baseline release. Its names, scripts and descriptions are stored in the
 * fixtures and must not change.
 */
final class SqliteFixture implements AutoCloseable {
    /** The data directory. Its database has run two scripts, and its log has the third and further commands. */
    static final String NODE = "node";

    static final String BACKUP = "cluster.backup";

    /** The result of {@link #describe} at the end of the log, where the backup was taken. */
    static final String DESCRIPTION = "description.txt";

    /** Exists in a fixture whose third script has moved the database to {@link Scripts}. */
    static final String USES_SCRIPTS = "uses-scripts";

    static final Duration DEADLINE = Duration.ofSeconds(60);
    static final List<String> SCRIPTS = List.of(
            "CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, v UNIQUE, r DEFAULT (random()), at DEFAULT CURRENT_TIMESTAMP)",
            "DROP TABLE missing",
            "ALTER TABLE t ADD extra; UPDATE t SET extra = randomblob(40)");

    record Run(String sql) {}

    private static final class Machine extends SqliteStateMachine<Run, Integer> {
        @SuppressWarnings("deprecation") // The fixtures of earlier releases have the rules of this constructor.
        Machine(List<String> scripts) {
            super(scripts);
        }

        Machine(Scripts scripts) {
            super(scripts);
        }

        @Override
        protected Integer apply(Run run, Connection db, Transaction transaction) throws SQLException {
            return db.createStatement().executeUpdate(run.sql());
        }

        @Override
        protected Integer rejected(Run run, SQLException cause) {
            return -1;
        }
    }

    final ZabNode node;
    private final Mount<Run, Integer, Machine> mount;

    SqliteFixture(Path dataDir, List<String> scripts) {
        Machine machine = scripts.size() > 2 && Files.exists(dataDir.resolveSibling(USES_SCRIPTS))
                ? new Machine(Scripts.after(scripts.subList(0, 2), scripts.get(2)))
                : new Machine(scripts);
        mount = Mount.of(1, "sql", scripts.size(), Codec.records(Run.class), machine);
        node = ZabNode.builder()
                .cluster("fixture")
                .id(1)
                .peers("1=a:7400")
                .transport(new InMemoryNetwork().transport(1))
                .dataDir(dataDir)
                .segmentBytes(64 * 1024)
                .proposeTimeout(DEADLINE)
                .mount(mount)
                .start();
        await("the scripts have run", () -> mount.activeVersion() == scripts.size());
    }

    /** Returns the number of changed rows, or -1 if the command is rejected. */
    int run(String sql) {
        return mount.propose(new Run(sql)).join();
    }

    /** Returns the rows, the failed scripts, and the bytes by which nodes compare their databases. */
    String describe() {
        return mount.read(SqliteFixture::describe, DEADLINE).join();
    }

    private static String describe(Machine machine) {
        String sql = "SELECT group_concat(concat_ws('|', id, quote(v), r, at, quote(extra)) ORDER BY id) FROM t";
        String rows = Sqlite.read(
                machine, db -> db.createStatement().executeQuery(sql).getString(1));
        return String.join(
                "\n",
                rows,
                machine.failedScripts().toString(),
                hex(machine.replicaDigest().view(machine::snapshot)),
                hex(machine.replicaContents()));
    }

    private static String hex(Snapshot view) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            view.writeTo(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return HexFormat.of().formatHex(bytes.toByteArray());
    }

    static void await(String what, BooleanSupplier condition) {
        long until = System.nanoTime() + DEADLINE.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - until > 0) {
                throw new AssertionError("Timed out waiting until " + what);
            }
            LockSupport.parkNanos(1_000_000);
        }
    }

    static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }

    @Override
    public void close() {
        node.close();
    }
}
