package io.zab.sqlite;

import static io.zab.sqlite.SqlMachine.REJECTED;
import static io.zab.sqlite.SqlMachine.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

@Timeout(120)
class BoundedCostsTest {
    @TempDir
    Path root;

    @Test
    @Tag("integration")
    void largeWalIsResetBetweenQueriesAndOneLongViewBlocksNone() throws Exception {
        try (var db = new DrivenDatabase(root, "CREATE TABLE t (v)")) {
            Readers readers = db.machine.opened().readers();
            Sqlite.Query<String> count = view -> execute(view, "SELECT count(*) FROM t");
            try (Reader report = readers.lend(() -> false)) {
                report.beginView(true, 0);
                db.run("INSERT INTO t VALUES (zeroblob(70e6))");
                db.commit();
                assertThat(db.machine.opened().writer().db.number("PRAGMA wal_autocheckpoint"))
                        .isZero();
                for (int i = 0; i < 200; i++) {
                    assertThat(readers.run(count, () -> false, Long.MAX_VALUE / 2))
                            .isEqualTo("1");
                }
                assertThat(report.lendTo(count)).isEqualTo("0");
            }
            readers.run(count, () -> false, Long.MAX_VALUE / 2);
            assertThat(db.folder.resolve(Database.FILE + "-wal")).isEmptyFile();
        }
    }

    @Test
    void dateInACheckIsEvaluatedOnlyForTheChangedRows() throws IOException {
        AtomicInteger calls = new AtomicInteger();
        Scripts scripts = Scripts.of("""
                CREATE TABLE t (id INTEGER PRIMARY KEY, day CHECK (date(counted(day)) NOT NULL));
                CREATE TABLE unchanged (id PRIMARY KEY, day CHECK (date(counted(day)) NOT NULL)) WITHOUT ROWID;
                WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 100) INSERT INTO t SELECT i, '2020-01-01' FROM n;
                INSERT INTO unchanged SELECT * FROM t""");
        try (var db = new DrivenDatabase(
                root,
                scripts,
                functions -> functions.function("counted", 1, args -> {
                    calls.incrementAndGet();
                    return args.get(0);
                }))) {
            calls.set(0);
            assertThat(db.run("UPDATE t SET day = date('now') WHERE id IN (1, 100)"))
                    .isEmpty();
            assertThat(calls).hasValue(4);
            assertThat(db.run("UPDATE unchanged SET day = 'now' WHERE id = 50")).startsWith(REJECTED);
        }
    }

    @Test
    void fullTemporaryFolderRepeatsTheCommandInMemoryButOnlyOnce() throws IOException, SQLException {
        var full = new SQLiteException("database or disk is full", SQLiteErrorCode.SQLITE_FULL);
        try (var db = new DrivenDatabase(
                root, "CREATE TABLE t (v PRIMARY KEY, up REFERENCES t DEFERRABLE INITIALLY DEFERRED)")) {
            db.run("INSERT INTO t (v) VALUES (1)");
            assertThat(db.run(lent -> {
                        execute(lent, "INSERT INTO t (v) VALUES (2)");
                        if (db.machine.opened().writer().db.number("PRAGMA temp_store") != 2) {
                            throw full;
                        }
                        return "done";
                    }))
                    .isEqualTo("done");
            assertThat(db.run("INSERT INTO t VALUES (3, 9)")).contains("FOREIGN KEY");
            assertThat(db.query("SELECT v FROM t")).isEqualTo("1 2");

            assertThatThrownBy(() -> db.run(_ -> {
                        throw full;
                    }))
                    .hasCause(full);
        }
    }

    @Test
    void negativeLengthOnlyRejectsItsCommand() throws IOException {
        try (var db = new DrivenDatabase(root, "")) {
            assertThat(db.run("SELECT rightstr('abc', -1)")).startsWith(REJECTED);
            assertThat(db.run("SELECT rightstr('abc', 2), rightstr(NULL, -1), leftstr('abc', -5)"))
                    .isEqualTo("bc|null|");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void killWouldLeaveNoNativeLibrary() throws Exception {
        Database.inMemory().close();

        assertThat(Files.readAllLines(Path.of("/proc/self/maps")))
                .filteredOn(line -> line.contains("-libsqlitejdbc"))
                .isNotEmpty()
                .allMatch(line -> line.endsWith("(deleted)"));
    }
}
