package io.zab.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.PeerId;
import io.zab.Transaction;
import io.zab.Zxid;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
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
