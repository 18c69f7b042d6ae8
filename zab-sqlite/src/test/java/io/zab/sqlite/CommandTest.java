package io.zab.sqlite;

import static io.zab.sqlite.SqlMachine.REJECTED;
import static io.zab.sqlite.SqlMachine.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.Date;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TimeZone;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.SQLiteConnection;

class CommandTest {
    private DrivenDatabase db;

    /** Leaves one command uncommitted, which a later one must neither lose nor store. */
    @BeforeEach
    void open(@TempDir Path root) throws IOException {
        db = new DrivenDatabase(root, "CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, v UNIQUE)");
        db.run("INSERT INTO t (v) VALUES ('first')");
    }

    @AfterEach
    void close() throws IOException {
        db.close();
    }

    private void assertValuesSurviveACrash(String values) throws IOException {
        assertThat(db.run("SELECT v FROM t ORDER BY id")).isEqualTo(values);
        db.crash();
        assertThat(db.query("SELECT v FROM t ORDER BY id")).isEqualTo(values);
    }

    @Test
    void sqlThatCannotBeReplicatedIsRefusedByNameAndChangesNothing() throws IOException {
        String cases = """
                /* ; */ commit => COMMIT
                END TRANSACTION => END
                BEGIN => BEGIN
                ROLLBACK => ROLLBACK
                RELEASE "zab_command" => zab_command
                VACUUM => VACUUM
                ATTACH ':memory:' AS other => ATTACH
                backup to ':memory:' => BACKUP
                CREATE/**/TEMPORARY TABLE x (a) => TEMP
                CREATE TABLE IF NOT EXISTS [temp] . x (a) => TEMP
                CREATE VIRTUAL TABLE 'temp'.x USING fts5(a) => TEMP
                PRAGMA foreign_keys = OFF => foreign_keys
                PRAGMA main."case_sensitive_like"(1) => case_sensitive_like
                PRAGMA optimize => optimize
                EXPLAIN PRAGMA query_only = 1 => EXPLAIN
                SELECT * FROM pragma_database_list => pragma_database_list
                SELECT * FROM dbstat => dbstat
                DELETE FROM 'zab_state' => zab_state
                SELECT sqlite_version() => sqlite_version
                SELECT fts3_tokenizer('simple') => fts3_tokenizer
                SELECT datetime(0, 'Local' || 'Time') => localtime
                SELECT datetime(0, 'utc') => utc
                SELECT randomblob(2e9) => randomblob
                SELECT replicate('ab', 2e9) => replicate
                SELECT padl('a', 3e9) => padl
                SELECT padr('a', 3e9) => padr
                SELECT padc('a', 3e9) => padc
                CREATE INDEX age ON t (julianday('now') - id) => 'now'
                INSERT INTO t VALUES (9223372036854775807, 1) => rowid
                INSERT OR IGNORE INTO t VALUES (9223372036854775807, 1), (NULL, 2) => rowid
                UPDATE sqlite_sequence SET seq = 9223372036854775807; INSERT INTO t (v) VALUES (1) => rowid""";
        for (String line : cases.lines().toList()) {
            String[] parts = line.split(" => ", 2);
            String sql = "INSERT INTO t (v) VALUES ('lost'); " + parts[0];
            assertThat(db.run(sql)).as(line).startsWith(REJECTED).contains(parts[1], "is refused");
            assertThat(db.run(c -> c.createStatement().executeUpdate(sql)))
                    .as(line)
                    .contains(parts[1], "is refused");
        }
        assertValuesSurviveACrash("first");
    }

    @Test
    void keywordsInStringsAndNamesAreNotRefused() {
        assertThat(db.run("CREATE TABLE temp (pragma_id, \"x; COMMIT\"); -- it's; VACUUM\n"
                        + "INSERT INTO temp VALUES ('it''s; INSERT OR ROLLBACK', 1); SELECT temp.pragma_id FROM temp"))
                .isEqualTo("it's; INSERT OR ROLLBACK");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT OR ROLLBACK INTO t (v) VALUES ('first')",
                "CREATE TABLE u (a NOT NULL ON CONFLICT ROLLBACK); INSERT INTO u VALUES (NULL)",
                "CREATE TRIGGER no BEFORE DELETE ON t BEGIN SELECT CASE WHEN 1 THEN RAISE(ROLLBACK, 'no') END; END; DELETE FROM t",
                "CREATE TABLE u (a REFERENCES t DEFERRABLE INITIALLY DEFERRED); INSERT INTO u VALUES (9)",
                "CREATE TABLE u (a REFERENCES t); PRAGMA defer_foreign_keys = ON; INSERT INTO u VALUES (9)",
                "CREATE VIRTUAL TABLE f USING fts5(v, content=t); INSERT INTO f (f, rowid, v) VALUES ('delete', 1, 'first')",
                "SELECT json('[')",
                "SELECT v FROM t ORDER BY v COLLATE missing",
                "CREATE TABLE u (a INT) STRICT; INSERT INTO u VALUES ('text')",
                "INSERT INTO t (id) VALUES ('text')",
                "SELECT zeroblob(3e9)",
                "SELECT load_extension('none')",
                "SELECT FROM"
            })
    void errorOfAllNodesRejectsOnlyItsCommand(String sql) throws IOException {
        assertThat(db.run("INSERT INTO t (v) VALUES ('lost'); " + sql)).startsWith(REJECTED);
        db.run("INSERT INTO t (v) VALUES ('last')");
        assertValuesSurviveACrash("first last");
    }

    @Test
    void connectionCannotEndTheTransaction() throws IOException {
        assertThat(db.run(c -> {
                    execute(c, "INSERT INTO t (v) VALUES ('kept')");
                    c.setAutoCommit(true);
                    c.getMetaData().getConnection().commit();
                    c.createStatement()
                            .executeQuery("SELECT 1")
                            .getStatement()
                            .getConnection()
                            .unwrap(Connection.class)
                            .close();
                    return c.getMetaData().getColumns(null, null, "t", "%").next();
                }))
                .isEqualTo("true");
        assertThat(db.run(c -> {
                    execute(c, "DELETE FROM t");
                    c.rollback();
                    return "done";
                }))
                .startsWith(REJECTED);
        assertThat(db.run(c -> c.unwrap(SQLiteConnection.class))).contains("is refused");
        assertValuesSurviveACrash("first kept");
    }

    @Test
    void eachStatementKeepsItsOwnGeneratedKey() throws Exception {
        assertThat(db.run(c -> {
                    var prepared = c.prepareStatement("INSERT INTO t VALUES (?1, ?1)");
                    var plain = c.createStatement();
                    prepared.setInt(1, 70);
                    prepared.executeUpdate();
                    long first = prepared.getGeneratedKeys().getLong(1);
                    prepared.setInt(1, 71);
                    prepared.execute();
                    plain.executeUpdate("INSERT INTO t VALUES (80, 80)");
                    c.createStatement().execute("INSERT INTO t VALUES (90, 90)");
                    return first + " " + prepared.getGeneratedKeys().getLong(1) + " "
                            + plain.getGeneratedKeys().getLong(1);
                }))
                .isEqualTo("70 71 80");
    }

    @Test
    void savepointUndoesPartOfACommand() throws IOException {
        db.run(c -> {
            Savepoint before = c.setSavepoint();
            execute(c, "DELETE FROM t");
            c.rollback(before);
            // This leaves a savepoint and a writing statement open.
            return c.prepareStatement("INSERT INTO t (v) VALUES (2), (3) RETURNING id")
                    .executeQuery()
                    .getLong(1);
        });
        assertValuesSurviveACrash("first 2 3");
    }

    @Test
    void metadataLeavesNoCursorThatLocksALaterCommand() {
        db.run("CREATE TABLE u (a PRIMARY KEY REFERENCES t)");
        assertThat(db.run(c -> {
                    DatabaseMetaData meta = c.getMetaData();
                    c.createStatement().execute("INSERT INTO u VALUES (1)");
                    return meta.getTables(null, null, "%", null).next()
                            && meta.getColumns(null, null, "%", "%").next()
                            && meta.getPrimaryKeys(null, null, "u").next()
                            && meta.getImportedKeys(null, null, "u").next()
                            && meta.getExportedKeys(null, null, "t").next()
                            && meta.getIndexInfo(null, null, "u", false, false).next()
                            && meta.getTypeInfo().next();
                }))
                .isEqualTo("true");
        assertThat(db.run("DROP TABLE u")).isEmpty();
    }

    @Test
    void rejectedFullTextSettingDoesNotLastUntilARestart() {
        db.run("CREATE VIRTUAL TABLE f USING fts5(v); INSERT INTO f VALUES ('a'), ('b'), ('c')");
        String before = db.run("SELECT rank FROM f('a')");
        db.run("INSERT INTO f (f, rank) VALUES ('rank', 'bm25(9.0)'); SELECT json('[')");
        assertThat(db.run("SELECT rank FROM f('a')")).isEqualTo(before);
    }

    @Test
    void misusedFullTextIndexStopsNoNode() throws IOException {
        db.run("CREATE VIRTUAL TABLE f USING fts5(v, content=t)");
        assertThat(db.run("INSERT INTO f (f, rowid, v) VALUES ('delete', 1, 'first')"))
                .startsWith(REJECTED);
        assertThat(db.run("DELETE FROM f_data")).contains("f_data is refused");
        assertThat(db.run("INSERT INTO f (f) VALUES ('rebuild'); SELECT rowid FROM f('first')"))
                .isEqualTo("1");
        assertValuesSurviveACrash("first");
    }

    @ParameterizedTest
    @ValueSource(strings = {"fts4(v)", "fts5(v)"})
    void deletingAheadOfAFullTextCursorStopsNoNode(String module) throws IOException {
        db.run("CREATE VIRTUAL TABLE f USING " + module + "; INSERT INTO f (v) VALUES ('a'), ('a'), ('a')");
        String search = "SELECT v FROM f WHERE f MATCH 'a'" + (module.startsWith("fts5") ? " ORDER BY rank" : "");
        String result = db.run(c -> {
            StringBuilder values = new StringBuilder();
            var found = c.createStatement().executeQuery(search);
            while (found.next()) {
                values.append(found.getString(1)).append(' ');
                execute(c, "DELETE FROM f WHERE rowid = 2");
            }
            return values;
        });
        if (module.startsWith("fts4")
                && db.query("SELECT sqlite_version() >= '3.55'").equals("1")) {
            assertThat(result).isEqualTo("a null a ");
            assertThat(db.run(search)).isEqualTo("a a");
        } else {
            assertThat(result).contains(REJECTED, "Read its rows first");
            assertThat(db.run(search)).isEqualTo("a a a");
        }
        assertValuesSurviveACrash("first");
    }

    @Test
    void corruptFullTextTableWithAColumnNamedContentStopsTheNode() throws Exception {
        db.run("CREATE VIRTUAL TABLE f USING fts5(content, tokenize = porter); INSERT INTO f VALUES ('a'), ('a')");
        db.machine.opened().writer().db.execute("DELETE FROM f_content WHERE id = 2");
        assertCaughtErrorStopsTheNode("DELETE FROM t; SELECT * FROM f('a')", "SQLITE_CORRUPT_VTAB");
    }

    @Test
    void externalContentMayHaveTheNameOfAShadowTable() {
        db.run("CREATE TABLE Docs_Content (v); CREATE VIRTUAL TABLE docs USING fts5(v, content = 'docs_content')");
        assertThat(db.run("INSERT INTO docs_content VALUES ('a'); SELECT v FROM docs"))
                .isEqualTo("a");
    }

    @Test
    void commandInheritsNothingFromTheConnection() {
        db.run("PRAGMA recursive_triggers = ON; INSERT INTO t (v) VALUES (2)");
        assertThat(db.run("SELECT last_insert_rowid(), changes(), total_changes(); PRAGMA recursive_triggers"))
                .isEqualTo("0|0|0 0");
        assertThat(db.run("INSERT INTO t (v) VALUES (3); SELECT last_insert_rowid(), changes(), total_changes()"))
                .isEqualTo("3|1|1");
    }

    @Test
    void orderOfRowsAfterAChangeOfStatisticsIsTheSameAfterARestart() throws IOException {
        db.run(
                "CREATE TABLE s (a, b); CREATE INDEX sa ON s (a); CREATE INDEX sb ON s (b); ANALYZE s; INSERT INTO s VALUES (1, 2), (2, 1)");
        String select = "SELECT a FROM s WHERE a IN (1, 2) AND b IN (1, 2)";
        String before = db.run(select);
        db.run("INSERT INTO sqlite_stat1 VALUES ('s', 'sa', '1000 1'), ('s', 'sb', '1000 500')");
        db.commit();
        assertThat(db.run(select)).isNotEqualTo(before);
        db.crash();
    }

    @Test
    void timeIsTheLeadersAlsoInDefaults() {
        assertThat(
                        db.run(
                                "CREATE TABLE d (a DEFAULT CURRENT_TIMESTAMP, b DEFAULT (unixepoch())); INSERT INTO d DEFAULT VALUES RETURNING *"))
                .isEqualTo("2001-02-03 04:05:06|981173106");
        assertThat(
                        db.run(
                                "SELECT current_date, current_time, time('subsec'), strftime('%Y'), date(CAST('NOW' AS BLOB), '+1 day'), timediff('now', '2001-02-03'), date(NULL), strftime(), typeof(julianday())"))
                .isEqualTo("2001-02-03|04:05:06|04:05:06.789|2001|2001-02-04|+0000-00-00 04:05:06.789|null|null|real");
    }

    @Test
    void timestampIsReadAsUtcInAnyZone() {
        TimeZone usual = TimeZone.getDefault();
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        try {
            assertThat(db.run(c -> c.createStatement()
                            .executeQuery("SELECT current_timestamp AS at")
                            .getTimestamp("at")
                            .toInstant()))
                    .isEqualTo("2001-02-03T04:05:06Z");
            assertThat(db.run(c -> c.createStatement().executeQuery("SELECT 0").getObject(1, LocalDateTime.class)))
                    .isEqualTo("1970-01-01T00:00");
            assertThat(db.run(c ->
                            c.createStatement().executeQuery("SELECT date()").getObject(1, LocalDateTime.class)))
                    .isEqualTo("2001-02-03T00:00");
            assertThat(readAs("julianday()", LocalDateTime.class)).isEqualTo("2001-02-03T04:05:06.789");
        } finally {
            TimeZone.setDefault(usual);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(day, at); CREATE INDEX i ON d (date(day))",
                "(day PRIMARY KEY, at, year AS (strftime('%Y', day)) UNIQUE) WITHOUT ROWID",
                "(day, at); CREATE INDEX i ON d (at) WHERE \"date\"(day) > '2000'"
            })
    void valueNowCannotReachAnIndexOnADate(String table) throws IOException {
        db.run("CREATE TABLE d " + table);
        assertThat(db.run("INSERT INTO d VALUES (date('now'), datetime('now'))"))
                .isEmpty();
        assertThat(db.run("UPDATE d SET day = 'now'")).contains("is refused");
        assertThat(db.query("PRAGMA integrity_check")).isEqualTo("ok");
    }

    @Test
    void valueThatIsNoDateStopsNoNode() {
        assertThat(readAs("''", Date.class)).isEqualTo("null");
        for (String value : List.of("'+999999999-01-01'", "'soon'", "-1.5", "1e300")) {
            assertThat(readAs(value, Date.class)).as(value).startsWith(REJECTED);
        }
    }

    private String readAs(String value, Class<?> type) {
        return db.run(c -> c.createStatement().executeQuery("SELECT " + value).getObject(1, type));
    }

    @Test
    void patternThatWouldOverflowTheNativeStackIsRejected() {
        String like = "SELECT ?1 LIKE replace(?1, 'a', '%a')";
        assertThat(db.run(like.replace("?1", "'" + "a".repeat(2_000) + "'"))).isEqualTo("1");
        String tooLong = like.replace("?1", "'" + "a".repeat(2_001) + "'");
        assertThat(db.run(tooLong)).contains(REJECTED, "pattern too complex");
        assertThatThrownBy(() -> db.query(tooLong)).hasMessageContaining("pattern too complex");
    }

    @Test
    void randomValuesFollowFromTheLog() throws IOException {
        String sql = "SELECT hex(randomblob(8)), random() = random(), length(randomblob(-1)), length(randomblob(99))";
        // The start of SHA-256 over the zxid, the time and a counter. A later release must replay the log alike.
        assertThat(db.run(sql)).isEqualTo("04D33EF9ABEB83D5|0|1|99").isNotEqualTo(db.run(sql));
        db.crash();
    }

    @Test
    void autoincrementSurvivesAFullCopy() throws IOException {
        db.run("INSERT INTO t (v) VALUES (2); DELETE FROM t WHERE id = 2");
        db.copy();
        assertThat(db.run("INSERT INTO t (v) VALUES (3) RETURNING id")).isEqualTo("3");
    }

    @Test
    void fullDiskStopsTheNodeEvenIfItIsCaught() throws Exception {
        db.machine.opened().writer().db.execute("PRAGMA max_page_count = 20");
        assertCaughtErrorStopsTheNode("INSERT INTO t (v) VALUES (zeroblob(1e6))", "SQLITE_FULL");
    }

    @Test
    void corruptionStopsTheNodeEvenIfItIsCaught() throws Exception {
        int page = Integer.parseInt(db.query("SELECT rootpage FROM sqlite_schema WHERE name = 't'"));
        db.machine.close();
        byte[] bytes = Files.readAllBytes(db.folder.resolve(Database.FILE));
        bytes[(page - 1) * 4096] = -1;
        Files.write(db.folder.resolve(Database.FILE), bytes);
        db.machine.open(db.folder); // It scans no table.
        assertCaughtErrorStopsTheNode("SELECT * FROM t WHERE id = 1", "SQLITE_CORRUPT");
    }

    private void assertCaughtErrorStopsTheNode(String sql, String error) {
        assertThatThrownBy(() -> db.run(c -> {
                    try {
                        return execute(c, sql);
                    } catch (SQLException _) {
                        return "ignored";
                    }
                }))
                .hasMessageContaining(error);
        assertThatThrownBy(db::commit).hasMessageContaining(error);
    }

    @Test
    void statementKeptFromAnEarlierCommandStopsTheNode() {
        List<PreparedStatement> kept = new ArrayList<>();
        db.run(c -> kept.add(c.prepareStatement("DELETE FROM t")));
        assertThatThrownBy(() -> db.run(_ -> kept.get(0).executeUpdate())).hasMessageContaining("Do not keep it");
    }

    @Test
    void failedQueryAffectsNeitherQueriesNorCommands() throws IOException {
        for (String sql : List.of(
                "SELECT json('[')", "COMMIT", "PRAGMA case_sensitive_like = 1", "WITH x AS (SELECT 1) DELETE FROM t")) {
            assertThatThrownBy(() -> db.query(sql)).hasCauseInstanceOf(SQLException.class);
        }
        assertThat(db.query("SELECT json('1'), 'a' LIKE 'A'")).isEqualTo("1|1");
        db.run("INSERT INTO t (v) VALUES ('last')");
        assertValuesSurviveACrash("first last");
    }

    @Test
    void walAndDatabaseShrinkAfterTheirPeak() throws Exception {
        try (Database longReader = db.machine.opened().view()) {
            db.run("CREATE TABLE big AS SELECT zeroblob(34e6)");
            db.commit();
            assertThat(longReader.number("SELECT count(*) FROM t")).isZero();
        }
        for (String sql : List.of("DELETE FROM big", "INSERT INTO big VALUES (1)")) {
            db.run(sql);
            db.commit();
        }
        assertThat(Files.size(db.folder.resolve(Database.FILE + "-wal"))).isLessThan(9 << 20);
        assertThat(Files.size(db.folder.resolve(Database.FILE))).isLessThan(6 << 20);
    }

    @Test
    void contentsCoverEveryKindOfTable() throws IOException {
        Set<String> seen = new HashSet<>();
        for (String sql : List.of(
                """
                CREATE TABLE "a ""b" (rowid, oid, _rowid_); CREATE TABLE w (k TEXT COLLATE NOCASE, PRIMARY KEY (k DESC)) WITHOUT ROWID;
                CREATE VIRTUAL TABLE f USING fts5(v, content=''); CREATE VIRTUAL TABLE g USING fts4(v); CREATE VIRTUAL TABLE r USING rtree(id, a, b);
                CREATE VIEW broken AS SELECT * FROM missing""",
                "INSERT INTO [a \"b] VALUES (1, 1.5, x'')",
                "UPDATE [a \"b] SET rowid = '1'",
                "INSERT INTO w VALUES ('k')",
                "INSERT INTO f (rowid, v) VALUES (1, 'one')",
                "INSERT INTO f (f) VALUES ('delete-all'); INSERT INTO f (rowid, v) VALUES (1, 'two')",
                "INSERT INTO g VALUES ('one')",
                "INSERT INTO r VALUES (1, 2, 3)",
                "UPDATE sqlite_sequence SET seq = 7",
                "PRAGMA user_version = 3")) {
            assertThat(db.run(sql)).isEmpty();
            assertThat(seen.add(Arrays.toString(db.contents()))).as(sql).isTrue();
        }
    }
}
