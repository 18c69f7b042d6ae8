package io.zab.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.Mount;
import io.zab.Zxid;
import io.zab.embedded.Zab;
import io.zab.recipes.Coordination;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScriptTest {
    private static final String FIRST = """
            CREATE TABLE parent (id INTEGER PRIMARY KEY, name);
            CREATE TABLE child (a REFERENCES parent ON DELETE CASCADE NOT NULL, b,
                CONSTRAINT k FOREIGN KEY ([b]) REFERENCES "parent" (id) ON DELETE SET NULL DEFERRABLE INITIALLY DEFERRED);
            INSERT INTO parent VALUES (1, 'x'), (2, 'x');
            INSERT INTO child VALUES (1, 2);
            CREATE TABLE sqlite_sequence(name,seq)""";

    @TempDir
    Path root;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "%s",
                "PRAGMA foreign_keys=OFF; BEGIN; %s; REPLACE INTO parent VALUES (1, 'y'); COMMIT; PRAGMA foreign_keys=ON"
            })
    void rebuiltTableKeepsItsChildrenAndTheirKeys(String frame) throws IOException {
        String rebuild =
                "CREATE TABLE next (id INTEGER PRIMARY KEY, name NOT NULL); INSERT INTO next SELECT * FROM parent; DROP TABLE parent; ALTER TABLE next RENAME TO parent";
        try (var db = new DrivenDatabase(root, FIRST, frame.formatted(rebuild))) {
            db.run("INSERT INTO child VALUES (2, 1)");
            db.migrate(2);

            assertThat(db.machine.failedScripts()).isEmpty();
            assertThat(db.query("SELECT * FROM child")).isEqualTo("1|2 2|1");
            assertThat(db.run("DELETE FROM parent WHERE id = 1; SELECT * FROM child"))
                    .isEqualTo("2|null");
            assertThat(db.run("UPDATE child SET b = 9")).contains("FOREIGN KEY");
            db.crash();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE UNIQUE INDEX i ON parent (name)",
                "DROP TABLE parent",
                "PRAGMA foreign_keys = 0; INSERT INTO child VALUES (NULL, 1)"
            })
    void failedScriptIsRolledBackAndReportedAndALaterReleaseRuns(String failing) throws IOException {
        try (var db = new DrivenDatabase(
                root,
                FIRST,
                "ALTER TABLE child ADD c; " + failing,
                "DELETE FROM child",
                "ALTER TABLE child ADD c DEFAULT 4")) {
            db.migrate(3);
            assertThat(db.run("UPDATE child SET a = 9")).contains("FOREIGN KEY");
            db.copy();
            db.migrate(4);

            assertThat(db.machine.failedScripts()).containsOnlyKeys(2, 3);
            assertThat(db.query("SELECT * FROM child")).isEqualTo("1|2|4");
        }
    }

    @Test
    void legacyRenameWithKeysOffLeavesTheReferencesOfChildren() throws IOException {
        try (var db = new DrivenDatabase(root, FIRST, """
                PRAGMA foreign_keys = OFF; PRAGMA legacy_alter_table = ON;
                ALTER TABLE parent RENAME TO old; CREATE TABLE parent (id INTEGER PRIMARY KEY, name NOT NULL);
                INSERT INTO parent SELECT * FROM old; DROP TABLE old; ALTER TABLE child RENAME b TO c""")) {
            db.migrate(2);

            assertThat(db.machine.failedScripts()).isEmpty();
            assertThat(db.run("DELETE FROM parent WHERE id = 2; SELECT a, c FROM child"))
                    .isEqualTo("1|null");
            db.crash();
        }
    }

    @Test
    void editedOrRemovedScriptRefusesToOpen() throws IOException {
        var db = new DrivenDatabase(root, FIRST);
        db.close();
        assertThatThrownBy(() -> new SqlMachine(FIRST + "; SELECT 1").open(db.folder))
                .hasMessageContaining("Script 1 was edited");
        assertThatThrownBy(() -> new SqlMachine().open(db.folder)).hasMessageContaining("Script 1 is missing");
    }

    @Test
    void scriptThatCannotBeReplicatedIsRefusedBeforeTheStart() {
        assertThatThrownBy(() -> new SqlMachine(FIRST, "VACUUM"))
                .hasMessageContainingAll("Script 2", "VACUUM is refused");
    }

    @Test
    void scriptRunsOnceThroughRestartsASalvageAndALoad() throws Exception {
        String[] scripts = {FIRST, "INSERT INTO parent (name) VALUES (random() || datetime('subsec'))"};
        Path data = root.resolve("data");
        String rows = "";
        for (int version : List.of(1, 2, 2)) {
            var mount = SqlMachine.mount(Arrays.copyOf(scripts, version));
            try (Zab zab = Zab.standalone(data, builder -> builder.mount(mount))) {
                zab.node().awaitMountsActive(Duration.ofMinutes(1));
                assertThat(mount.propose(new SqlMachine.Run("SELECT count(*) FROM parent"))
                                .get())
                        .isEqualTo(String.valueOf(version + 1));
                rows = Sqlite.query(mount, db -> SqlMachine.execute(db, "SELECT * FROM parent"))
                        .get();
            }
        }
        assertThatThrownBy(() -> Zab.standalone(data, builder -> SqlMachine.addTo(builder, FIRST, "SELECT 1"))
                        .close())
                .hasMessageContaining("Script 2 was edited");
        Path backup = root.resolve("backup");
        Backups.salvage(
                data,
                null,
                List.of(SqlMachine.mount(scripts), Coordination.create().mount()),
                backup);

        for (Path source : List.of(data, backup)) {
            SqlMachine loaded = new SqlMachine(scripts);
            Backups.load(source, Mount.of(1, "sql", 2, SqlMachine.CODEC, loaded));
            String found = Sqlite.read(loaded, db -> SqlMachine.execute(db, "SELECT * FROM parent"));
            loaded.close();
            assertThat(found).isEqualTo(rows);
        }
    }

    @Test
    @Tag("integration")
    void salvageThatLosesTheDatabaseRunsTheActiveScripts() throws Exception {
        String[] scripts = {FIRST, "ALTER TABLE child ADD c DEFAULT 4"};
        Path data = root.resolve("data");
        var mount = SqlMachine.mount(scripts);
        try (Zab zab = Zab.standalone(data, builder -> builder.mount(mount).segmentBytes(64 << 10))) {
            for (int round = 0; round < 20; round++) {
                mount.propose(new SqlMachine.Run("SELECT" + " ".repeat(40_000) + "1"))
                        .get();
                zab.node().admin().takeSnapshot(Duration.ofMinutes(1)).get();
            }
        }
        Files.move(data.resolve("state"), root.resolve("lost"));
        Path backup = root.resolve("backup");

        Backups.salvage(
                data,
                null,
                List.of(SqlMachine.mount(scripts), Coordination.create().mount()),
                backup,
                Zxid.NONE);

        SqlMachine loaded = new SqlMachine(scripts);
        Backups.load(backup, Mount.of(1, "sql", 2, SqlMachine.CODEC, loaded));
        String found = Sqlite.read(loaded, db -> SqlMachine.execute(db, "SELECT * FROM child"));
        loaded.close();
        assertThat(found).isEqualTo("1|2|4");
    }
}
