package io.zab.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.PeerId;
import io.zab.Transaction;
import io.zab.Zxid;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.mapper.reflect.ConstructorMapper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A new release must not reject a command that the old one applies. */
class PendingScriptTest {
    private static final String FIRST = "CREATE TABLE notes (text)";
    private static final String SECOND = "ALTER TABLE notes ADD Author; CREATE TABLE tags (name)";

    @TempDir
    Path root;

    @ParameterizedTest
    @ValueSource(
            strings = {"INSERT INTO notes (author) VALUES (1)", "SELECT n.author FROM notes n", "DELETE FROM main.tags"
            })
    void codeThatUsesAScriptTooEarlyStopsItsNode(String sql) throws IOException {
        try (var db = new DrivenDatabase(root, FIRST, SECOND)) {
            assertThat(db.run("SELECT auth FROM notes")).startsWith(SqlMachine.REJECTED);

            assertThatThrownBy(() -> db.run(sql)).hasMessageContaining("script 2 has not run");
        }
    }

    public record Note(String text, String author) {}

    @ParameterizedTest
    @ValueSource(ints = {1, Integer.MAX_VALUE})
    void eachFormOfEarlyUseStopsItsNode(int firstPlain) throws IOException {
        Scripts scripts =
                new Scripts(List.of(FIRST, SECOND + "; CREATE UNIQUE INDEX once ON notes (text)"), firstPlain);
        for (Sqlite.Query<?> early : List.<Sqlite.Query<?>>of(
                db -> db.prepareStatement("INSERT INTO notes VALUES (1, 2)"),
                db -> db.prepareStatement("INSERT INTO notes (text) VALUES (1) ON CONFLICT (text) DO NOTHING"),
                db -> db.createStatement().executeQuery("SELECT * FROM notes").getTimestamp("author"),
                db -> db.prepareStatement("SELECT * FROM notes").executeQuery().getString(2),
                db -> Jdbi.create(db)
                        .inTransaction(handle -> handle.select("SELECT * FROM notes")
                                .map(ConstructorMapper.of(Note.class))
                                .list()),
                db -> {
                    var batch = db.createStatement();
                    batch.addBatch("DELETE FROM tags");
                    batch.addBatch("DELETE FROM notes");
                    try {
                        return batch.executeBatch();
                    } catch (SQLException _) {
                        return "declined";
                    }
                })) {
            try (var db = new DrivenDatabase(root, scripts, _ -> {})) {
                db.run("INSERT INTO notes VALUES ('milk')");
                db.crash();
                assertThatThrownBy(() -> db.run(early)).hasMessageMatching("(?s).*(script 2 has not run|author).*");
            }
        }
    }

    @Test
    void scriptThatCorrectsTheSchemaStopsNeitherARebuildNorItsRollout() throws IOException {
        try (var db = new DrivenDatabase(
                root,
                FIRST + "; CREATE TABLE c (text REFERENCES notes (text))",
                "CREATE UNIQUE INDEX once ON notes (text)")) {
            assertThat(db.run("INSERT INTO notes VALUES (1) ON CONFLICT (text) DO NOTHING"))
                    .contains("ON CONFLICT clause");
            db.copy();
            assertThat(db.run("INSERT INTO c VALUES (1)")).contains("foreign key mismatch");
        }
    }

    @Test
    void missingRowDuringARolloutOnlyRejects() throws IOException {
        try (var db = new DrivenDatabase(root, Scripts.of(FIRST, SECOND), _ -> {})) {
            db.crash();
            assertThat(db.run(lent -> Jdbi.create(lent)
                            .open()
                            .select("SELECT * FROM notes")
                            .mapToMap()
                            .one()))
                    .startsWith(SqlMachine.REJECTED);
        }
    }

    @Test
    void columnOfAFailedScriptIsMissingInBothReleases() throws IOException {
        try (var db = new DrivenDatabase(root, FIRST, SECOND + "; DROP TABLE typo", SECOND)) {
            db.migrate(2);

            assertThat(db.run("SELECT author FROM notes")).startsWith(SqlMachine.REJECTED);
        }
    }

    @Test
    void sqlInsideTheCommandFailsAlikeInBothReleases() throws IOException {
        String sql = "SELECT author FROM notes";
        var at = new Transaction(Zxid.of(1, 1), PeerId.of(1), DrivenDatabase.TIME, StandardCharsets.UTF_8.encode(sql));
        var machine = new SqlMachine(FIRST, SECOND);
        machine.open(root);
        try {
            machine.migrateSchema(1, at);

            assertThat(machine.apply(new SqlMachine.Run(sql), at)).startsWith(SqlMachine.REJECTED);
        } finally {
            machine.close();
        }
    }
}
