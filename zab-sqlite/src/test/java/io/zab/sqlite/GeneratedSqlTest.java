package io.zab.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares generated commands under random commits, crashes and full copies with plain SQLite that commits each command. */
class GeneratedSqlTest {
    private static final String SCHEMA = """
            CREATE TABLE p (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT UNIQUE ON CONFLICT ROLLBACK, n CHECK (n < 14), doc);
            CREATE TABLE c (p REFERENCES p ON DELETE CASCADE, q REFERENCES p DEFERRABLE INITIALLY DEFERRED, day);
            CREATE INDEX by_day ON c (date(day));
            CREATE TABLE w (k PRIMARY KEY, n, twice AS (2 * n)) WITHOUT ROWID;
            CREATE VIRTUAL TABLE f USING fts5(text);
            CREATE VIRTUAL TABLE g USING fts4(text);
            CREATE VIRTUAL TABLE r USING rtree(id, low, high);
            CREATE VIEW totals AS SELECT p, count(*) FROM c GROUP BY p;
            CREATE TRIGGER added AFTER INSERT ON p BEGIN INSERT INTO f VALUES (new.name || ' w' || new.n); END;
            CREATE TRIGGER guard BEFORE UPDATE ON w WHEN new.n > 20 BEGIN SELECT RAISE(ROLLBACK, 'large'); END""";

    /** Each # becomes a small number, each ~ a conflict action, and each @ an existing parent. */
    private static final List<String> STATEMENTS = """
            INSERT OR ~ INTO p (name, n) VALUES ('w#', #), ('w##', #) RETURNING id
            INSERT INTO p (name, n, doc) VALUES ('w##', #, json_object('a', #)); SELECT last_insert_rowid(), changes()
            INSERT OR ~ INTO p (id, name, n) VALUES (#, 'w#', #)
            UPDATE OR ~ p SET n = n + # WHERE id % 10 = #; SELECT changes()
            UPDATE p SET doc = json_set(iif(n = #, '[', doc), '$.b', #)
            DELETE FROM p WHERE id = @
            INSERT INTO c VALUES (@, @, date('2020-01-31', '+# months'))
            INSERT INTO c VALUES (#, #, iif(# = 0, 'now', 245000#.5))
            INSERT INTO c (q) SELECT seq + 1 FROM sqlite_sequence; INSERT INTO p (name, n) VALUES ('w##', #)
            PRAGMA defer_foreign_keys = ON; INSERT INTO c (p) VALUES (##); DELETE FROM c WHERE p > ##
            DELETE FROM c WHERE q % 10 = #
            INSERT INTO w VALUES (#, #) ON CONFLICT DO UPDATE SET n = n + excluded.n RETURNING twice
            DELETE FROM w WHERE k > #
            INSERT INTO f VALUES ('w# w# w#'); INSERT INTO g VALUES ('w# w#')
            UPDATE f SET text = 'w#' WHERE rowid % 10 = #
            DELETE FROM f WHERE f MATCH 'w#'; DELETE FROM g WHERE rowid = #
            INSERT INTO f (f) VALUES ('optimize')
            SELECT rowid, rank FROM f('w#') ORDER BY rank, rowid; SELECT rowid FROM g WHERE g MATCH 'w#'
            INSERT OR ~ INTO r VALUES (##, #, # + 5)
            SAVEPOINT s; DELETE FROM c; INSERT INTO f VALUES ('w#'); ROLLBACK TO s
            SELECT * FROM totals
            SELECT strftime('%j %s', day, 'weekday #'), julianday(day) FROM c ORDER BY rowid
            CREATE TABLE x# AS SELECT * FROM w
            ALTER TABLE x# ADD c# DEFAULT #
            ALTER TABLE x# RENAME TO x#
            DROP TABLE IF EXISTS x#
            CREATE UNIQUE INDEX i# ON w (n) WHERE k > #
            DROP INDEX IF EXISTS i#
            CREATE VIRTUAL TABLE IF NOT EXISTS h USING fts5(text); INSERT INTO h VALUES ('w#'); SELECT rowid, rank FROM h('w#')
            DROP TABLE IF EXISTS h
            INSERT INTO f (f, rank) VALUES ('rank', 'bm25(#.5)')
            ANALYZE""".lines().toList();

    /** These values are not those of plain SQLite, but must be equal on two replicas. */
    private static final String LOCAL = "SELECT random(), changes(), total_changes(), last_insert_rowid()";

    @TempDir
    Path root;

    @Test
    @Tag("integration")
    void resultsAndRowsEqualPlainSqlite() throws Exception {
        runSeeds(Integer.getInteger("zab.sqlite.first", 1), Integer.getInteger("zab.sqlite.seeds", 2));
    }

    @Test
    @Tag("long")
    void resultsAndRowsEqualPlainSqliteForManySeeds() throws Exception {
        runSeeds(3, "ci".equals(System.getProperty("zab.long.size")) ? 60 : 600);
    }

    private void runSeeds(int first, int last) throws Exception {
        for (int seed = first; seed <= last; seed++) {
            try (var faulty = new DrivenDatabase(root, SCHEMA);
                    var steady = new DrivenDatabase(root, SCHEMA);
                    Connection plain = DriverManager.getConnection("jdbc:sqlite::memory:")) {
                SqlMachine.execute(plain, "PRAGMA foreign_keys = ON;" + SCHEMA);
                compare(new Random(seed), faulty, steady, plain);
            } catch (RuntimeException | AssertionError | IOException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private static void compare(Random random, DrivenDatabase faulty, DrivenDatabase steady, Connection plain)
            throws Exception {
        int rejected = 0;
        for (int i = 0; i < 300; i++) {
            String sql = generate(random);
            Sqlite.Query<String> command = db -> SqlMachine.execute(db, sql) + "\n" + SqlMachine.execute(db, LOCAL);
            String result = faulty.run(command);
            assertThat(result).as(sql).isEqualTo(steady.run(command)).startsWith(commit(plain, sql));
            rejected += result.startsWith(SqlMachine.REJECTED) ? 1 : 0;
            int fault = random.nextInt(100);
            if (fault < 1) {
                faulty.copy();
            } else if (fault < 4) {
                faulty.crash();
            } else if (fault < 30) {
                faulty.commit();
            }
        }
        assertThat(rejected).isBetween(20, 200);
        assertThat(faulty.contents()).isEqualTo(steady.contents());
        assertThat(faulty.digest()).isEqualTo(steady.digest());
        for (String table : SqlMachine.execute(
                        plain,
                        "SELECT name FROM pragma_table_list WHERE name NOT GLOB '*_*' OR name = 'sqlite_sequence'")
                .split(" ", -1)) {
            String all = "SELECT * FROM " + table;
            assertThat(faulty.query(all)).as(all).isEqualTo(SqlMachine.execute(plain, all));
        }
        assertThat(faulty.query("PRAGMA integrity_check")).isEqualTo("ok");
        assertThat(steady.query("PRAGMA integrity_check")).isEqualTo("ok");
    }

    private static String generate(Random random) {
        String template = random.ints(1 + random.nextInt(3), 0, STATEMENTS.size())
                .mapToObj(STATEMENTS::get)
                .collect(Collectors.joining("; "));
        if (template.matches(".*CREATE VIRTUAL.*ROLLBACK TO.*")) {
            return generate(random); // That is refused.
        }
        List<String> actions = List.of("ABORT", "FAIL", "IGNORE", "REPLACE", "ROLLBACK");
        return Pattern.compile("[#~]")
                .matcher(template.replace("@", "(SELECT id FROM p ORDER BY id DESC LIMIT 1 OFFSET #)"))
                .replaceAll(hole -> hole.group().equals("#")
                        ? String.valueOf(random.nextInt(10))
                        : actions.get(random.nextInt(actions.size())));
    }

    private static String commit(Connection plain, String sql) throws SQLException {
        try {
            return SqlMachine.execute(plain, "BEGIN;" + sql + "; COMMIT") + "\n";
        } catch (SQLException _) {
            // The savepoint opens a transaction if the error has ended the first.
            SqlMachine.execute(plain, "SAVEPOINT any; ROLLBACK");
            // FTS5 would keep a setting that was rolled back until the database is opened again.
            SqlMachine.execute(plain, "PRAGMA writable_schema = RESET");
            return SqlMachine.REJECTED;
        }
    }
}
