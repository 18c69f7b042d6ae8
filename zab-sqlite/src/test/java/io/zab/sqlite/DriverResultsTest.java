package io.zab.sqlite;

import static io.zab.sqlite.SqlMachine.REJECTED;
import static io.zab.sqlite.SqlMachine.execute;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands get the results of sqlite-jdbc 3.53 with every supported driver. {@code .ci/full sqlite-driver} runs this on the newest. */
class DriverResultsTest {
    private DrivenDatabase db;

    @BeforeEach
    void open(@TempDir Path root) throws IOException {
        db = new DrivenDatabase(root, Scripts.of("CREATE TABLE t (v, spare)"), _ -> {});
    }

    @AfterEach
    void close() throws IOException {
        db.close();
    }

    @Test
    void commandReadsTheLowBitsOfALargeInteger() {
        assertThat(db.run(sql -> {
                    ResultSet row = sql.prepareStatement("SELECT 4294967296 + 65536 + 256 + 7 AS v, 4294967296 AS w")
                            .executeQuery();
                    row.next();
                    return List.of(
                            List.of(row.getInt(1), row.getShort(1), row.getByte(1), row.getBoolean(2)),
                            List.of(row.getInt("v"), row.getShort("v"), row.getByte("v"), row.getBoolean("w")),
                            List.of(row.getObject(1, Integer.class), row.getObject(2, Boolean.class)),
                            List.of(row.getObject("v", Integer.class), row.getObject("w", Boolean.class)));
                }))
                .isEqualTo("[[65799, 263, 7, false], [65799, 263, 7, false], [65799, false], [65799, false]]");
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "NULL, 0 true, Bad value for type Integer",
                "'4294967303 apples', 7 false, Bad value for type Integer",
                "x'37', 7 false, Bad value for type Integer",
                "-4294967303.9, -7 false, -7",
                "1e300, -1 false, -1"
            })
    void commandConvertsOtherValuesToAnInteger(String value, String asInt, String asObject) {
        assertThat(db.run(sql -> {
                    ResultSet row = sql.createStatement().executeQuery("SELECT " + value);
                    return row.getInt(1) + " " + row.wasNull();
                }))
                .isEqualTo(asInt);
        assertThat(db.run(sql ->
                        sql.createStatement().executeQuery("SELECT " + value).getObject(1, Integer.class)))
                .isIn(asObject, REJECTED + asObject);
    }

    @Test
    void commandReadsTheLowBitsOfAGeneratedKey() {
        assertThat(db.run(sql -> {
                    PreparedStatement insert = sql.prepareStatement("INSERT INTO t (rowid) VALUES (4294967303)");
                    insert.executeUpdate();
                    return insert.getGeneratedKeys().getInt(1);
                }))
                .isEqualTo("7");
    }

    @Test
    void missingColumnRejectsTheCommand() {
        assertThat(db.run(sql -> sql.createStatement().executeQuery("SELECT 1").getInt("v")))
                .isEqualTo(REJECTED + "no such column: 'v'");
        assertThat(db.run(sql -> sql.createStatement().executeQuery("SELECT 1").getShort(2)))
                .isEqualTo(REJECTED + "column 2 out of bounds [1,1]");
    }

    @Test
    void nullStreamIsEmptyUnlessItHasALength() {
        assertThat(db.run(sql -> {
                    PreparedStatement select = sql.prepareStatement("SELECT quote(?) || quote(?)");
                    select.setBinaryStream(1, null, 0);
                    select.setAsciiStream(2, null, 0);
                    return select.executeQuery().getString(1);
                }))
                .isEqualTo("X''''");
        assertThat(db.run(sql -> {
                    sql.prepareStatement("SELECT ?").setBinaryStream(1, null, 1);
                    return "bound";
                }))
                .startsWith(REJECTED + "java.lang.NullPointerException");
    }

    /** From SQLite 3.55 on, the column stays, and the insert fails with SQLITE_SCHEMA. */
    @Test
    void droppingAColumnBesideACursorStopsNoNode() throws IOException {
        db.run("INSERT INTO t (v) VALUES (1), (2)");

        String result = db.run(sql -> {
            sql.prepareStatement("SELECT * FROM t").executeQuery().next();
            try {
                return execute(sql, "ALTER TABLE t DROP COLUMN spare");
            } catch (SQLException _) {
                sql.createStatement().execute("INSERT INTO t (v) VALUES (3)");
                return "inserted";
            }
        });

        assertThat(result).matches("|" + REJECTED + ".SQLITE_SCHEMA.*");
        assertThat(db.run("INSERT INTO t (v) VALUES (4); SELECT v FROM t")).isEqualTo("1 2 4");
        db.crash();
        assertThat(db.query("SELECT v FROM t")).isEqualTo("1 2 4");
    }
}
