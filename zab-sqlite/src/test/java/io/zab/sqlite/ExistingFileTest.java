package io.zab.sqlite;

import static io.zab.sqlite.SqlMachine.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.ZabException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExistingFileTest {
    @TempDir
    Path root;

    @ParameterizedTest
    @CsvSource({"old.db, 4096, UTF-8", "a b#%20&c, 512, UTF-16be", "database.sqlite, 65536, UTF-16le"})
    void fileMovesInWithItsWalAndOutAgain(String name, int pageBytes, String encoding) throws Exception {
        Path file = root.resolve(name);
        Path exported = root.resolve("new " + name);
        try (Connection old = SqlMachine.plain(file);
                var db = new DrivenDatabase(root, "", "ALTER TABLE t ADD extra DEFAULT 7")) {
            execute(old, "PRAGMA page_size = " + pageBytes + "; PRAGMA encoding = '" + encoding + "';" + """
                    PRAGMA journal_mode = WAL; PRAGMA user_version = 5;
                    CREATE TABLE t (v NOT NULL ON CONFLICT ROLLBACK, at DEFAULT (date('now')));
                    CREATE TABLE orphans (id INTEGER PRIMARY KEY, up REFERENCES orphans DEFERRABLE INITIALLY DEFERRED);
                    CREATE VIRTUAL TABLE f USING fts5(v, content=t);
                    CREATE VIEW broken AS SELECT * FROM missing;
                    CREATE TRIGGER indexed AFTER INSERT ON t BEGIN INSERT INTO f (rowid, v) VALUES (new.rowid, new.v); END;
                    INSERT INTO orphans VALUES (1, 9);
                    INSERT INTO t (rowid, v) VALUES (40, 'größe')""");
            byte[] before = Files.readAllBytes(file);

            db.restore(db.machine.adoptSchema(1, Sqlite.file(file)));
            db.migrate(2);

            assertThat(file).hasBinaryContent(before);
            assertThat(db.run("INSERT INTO t (v) VALUES ('new') RETURNING rowid, at"))
                    .isEqualTo("41|2001-02-03");
            assertThat(db.run("INSERT INTO t (v) VALUES (NULL)")).contains("NOT NULL");
            assertThat(db.run("INSERT INTO orphans VALUES (2, 8)")).contains("FOREIGN KEY");
            byte[] contents = db.contents();
            db.copy();
            assertThat(db.contents()).isEqualTo(contents);
            Sqlite.export(db.machine, exported);
            assertThatThrownBy(() -> Sqlite.export(db.machine, file)).isInstanceOf(FileAlreadyExistsException.class);
        }
        try (Connection out = SqlMachine.plain(exported)) {
            assertThat(execute(out, """
                    SELECT rowid, v, extra FROM t; SELECT rowid FROM f('größe'); PRAGMA user_version; PRAGMA auto_vacuum; PRAGMA integrity_check;
                    SELECT name FROM sqlite_schema WHERE name LIKE 'zab%'""")).isEqualTo("40|größe|7 41|new|7 40 5 1 ok");
        }
    }

    @Test
    void unusableFileGetsAClearErrorAndLeavesNoBackup() throws Exception {
        Path file = root.resolve("old.db");
        assertRefused(file, "is missing", "");
        try (Connection old = SqlMachine.plain(file)) {
            execute(old, "CREATE TABLE t (a); INSERT INTO t VALUES (zeroblob(20000))");
            assertRefused(file, "lacks [t.b]", "CREATE TABLE t (a)", "ALTER TABLE t ADD b");
            execute(old, "UPDATE t SET rowid = 9223372036854775807");
        }
        assertRefused(file, "The rowid", "");
        try (Connection old = SqlMachine.plain(root.resolve("extension.db"))) {
            execute(
                    old,
                    "PRAGMA writable_schema = ON; INSERT INTO sqlite_schema VALUES ('table', 'v', 'v', 0, 'CREATE VIRTUAL TABLE v USING vec0(a)')");
        }
        assertRefused(root.resolve("extension.db"), "no such module: vec0", "");
        byte[] bytes = Files.readAllBytes(file);
        assertRefused(Files.write(file, Arrays.copyOf(bytes, 9000)), "malformed", "");
        Arrays.fill(bytes, 8192, bytes.length, (byte) 1);
        assertRefused(Files.write(file, bytes), "corrupt", "");
        assertRefused(Files.writeString(file, "text ".repeat(99)), "not a database", "");
    }

    private void assertRefused(Path file, String reason, String... scripts) {
        Path backup = root.resolve("backup");
        assertThatThrownBy(() -> Backups.create(SqlMachine.mount(scripts), Sqlite.file(file), backup))
                .isInstanceOf(ZabException.class)
                .hasMessageContainingAll(file.toString(), reason);
        assertThat(backup).doesNotExist();
    }
}
