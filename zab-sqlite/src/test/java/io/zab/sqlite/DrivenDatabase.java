package io.zab.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.Zxid;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Calls a state machine as a node does, but commits, crashes and copies only on request. */
final class DrivenDatabase implements AutoCloseable {
    static final Instant TIME = Instant.parse("2001-02-03T04:05:06.789Z");

    final SqlMachine machine;
    Path folder;

    private final Path root;
    private final List<Sqlite.Query<?>> log = new ArrayList<>();
    private final List<String> results = new ArrayList<>();

    /** Opens a new database, and runs the first script. */
    DrivenDatabase(Path root, String... scripts) throws IOException {
        this(root, new Scripts(List.of(scripts), Integer.MAX_VALUE), _ -> {});
    }

    DrivenDatabase(Path root, Scripts scripts, Database.Setup setup) throws IOException {
        this.root = root;
        machine = new SqlMachine(scripts) {
            @Override
            protected void defineFunctions(SqlFunctions functions) throws SQLException {
                setup.define(functions);
            }

            @Override
            protected String apply(Run run, Connection db, Transaction transaction) throws SQLException {
                return String.valueOf(log.get(Integer.parseInt(run.sql())).run(db));
            }
        };
        machine.open(nextFolder());
        migrate(1);
    }

    private Path nextFolder() throws IOException {
        folder = Files.createTempDirectory(root, "db");
        return folder;
    }

    private static Transaction at(int index) {
        return new Transaction(Zxid.of(1, index + 1), PeerId.of(1), TIME, ByteBuffer.allocate(0));
    }

    void migrate(int version) throws IOException {
        machine.migrateSchema(version, at(log.size()));
        commit();
    }

    String run(String sql) {
        return run(db -> SqlMachine.execute(db, sql));
    }

    String run(Sqlite.Query<?> command) {
        log.add(command);
        String result = apply(log.size() - 1);
        results.add(result);
        return result;
    }

    private String apply(int index) {
        return machine.apply(new SqlMachine.Run(String.valueOf(index)), at(index));
    }

    void commit() throws IOException {
        machine.commit(ByteBuffer.allocate(Integer.BYTES).putInt(log.size()).array());
    }

    String query(String sql) throws IOException {
        commit();
        return Sqlite.read(machine, db -> SqlMachine.execute(db, sql));
    }

    /** Continues on a copy of the open files. The commands after the bookmark must give the same results again. */
    void crash() throws IOException {
        Path old = folder;
        nextFolder();
        for (String name : List.of(Database.FILE, Database.FILE + "-wal")) {
            Files.copy(old.resolve(name), folder.resolve(name));
        }
        machine.close();
        new ScratchFolder(old).close();
        for (int i = ByteBuffer.wrap(machine.open(folder)).getInt(); i < log.size(); i++) {
            assertThat(apply(i)).as("command %d after a crash", i).isEqualTo(results.get(i));
        }
    }

    void copy() throws IOException {
        commit();
        restore(machine.snapshot());
    }

    void restore(Snapshot snapshot) throws IOException {
        byte[] bytes = bytes(snapshot);
        machine.close();
        new ScratchFolder(folder).close();
        machine.open(nextFolder());
        machine.restore(new DataInputStream(new ByteArrayInputStream(bytes)));
        commit();
    }

    byte[] contents() throws IOException {
        commit();
        return bytes(machine.replicaContents());
    }

    byte[] digest() throws IOException {
        return bytes(machine.replicaDigest().view(machine::snapshot));
    }

    private static byte[] bytes(Snapshot snapshot) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        snapshot.writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    @Override
    public void close() throws IOException {
        machine.close();
    }
}
