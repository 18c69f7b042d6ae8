package io.zab.sqlite;

import static io.zab.sqlite.SqlMachine.REJECTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SqlFunctionsTest {
    private static final Scripts SCRIPTS = Scripts.of("""
            CREATE TABLE t (k TEXT COLLATE number PRIMARY KEY, v CHECK (v REGEXP '^[a-z]$')) WITHOUT ROWID;
            CREATE TABLE seen (v);
            CREATE INDEX i ON t (same(v));
            CREATE TRIGGER added AFTER INSERT ON t BEGIN INSERT INTO seen VALUES (same(new.v)); END;
            INSERT INTO t VALUES ('10', same('a'))""", "UPDATE t SET v = same(v)");

    @TempDir
    Path root;

    private DrivenDatabase open() throws IOException {
        return new DrivenDatabase(root, SCRIPTS, functions -> {
            functions.function("regexp", 2, args -> Pattern.matches((String) args.get(0), (String) args.get(1)));
            functions.function("same", 1, args -> args.get(0));
            functions.function("overflow", 0, _ -> {
                throw new StackOverflowError();
            });
            functions.collation("number", Comparator.comparing(Integer::valueOf));
        });
    }

    @Test
    void functionsWorkInScriptsCommandsQueriesCopiesAndAFileThatMovesIn() throws IOException {
        try (var db = open()) {
            assertThat(db.machine.schemaProblem(2)).isNull();
            assertThat(
                            db.run(
                                    "INSERT INTO t VALUES ('9', 'b') RETURNING quote(same(x'00ff')), quote(same(x'')), same(1.5), same(NULL)"))
                    .isEqualTo("X'00FF'|X''|1.5|null");
            db.crash();
            byte[] before = db.contents();
            db.copy();
            Sqlite.export(db.machine, root.resolve("out.db"));
            db.restore(db.machine.adoptSchema(1, Sqlite.file(root.resolve("out.db"))));

            assertThat(db.contents()).isEqualTo(before);
            assertThat(db.query("SELECT k FROM t WHERE v REGEXP '.' ORDER BY k; SELECT * FROM seen"))
                    .isEqualTo("9 10 a b");
        }
    }

    @Test
    void exceptionRejectsTheCommandButAnErrorStopsTheNode() throws IOException {
        try (var db = open()) {
            assertThat(db.run("SELECT 'a' REGEXP '('")).startsWith(REJECTED).contains("Unclosed group");
            assertThat(db.run("REPLACE INTO t VALUES ('six', 'c')"))
                    .startsWith(REJECTED)
                    .contains("collation number");
            assertThatThrownBy(() -> db.query("SELECT * FROM t WHERE k = 'six'"))
                    .hasMessageContaining("collation number");
            assertThat(db.query("SELECT * FROM t; PRAGMA integrity_check")).isEqualTo("10|a ok");

            assertThatThrownBy(() -> db.run("SELECT overflow()")).hasRootCauseInstanceOf(StackOverflowError.class);
        }
    }
}
