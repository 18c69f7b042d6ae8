package io.zab.sqlite;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Mount;
import io.zab.testkit.cluster.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A scan reads large values in pieces, and must write the bytes that it would write for whole values. */
class LargeValuesTest {
    private static final int WHOLE = Integer.MAX_VALUE;
    private static final Duration WAIT = Duration.ofMinutes(2);

    @TempDir
    Path root;

    private static Database create(String encoding, String table) throws SQLException {
        Database db = Database.inMemory();
        db.execute("PRAGMA encoding = '" + encoding + "'");
        Migrations.createTables(db);
        db.execute(table);
        return db;
    }

    private static byte[] contents(Database db, int pieceBytes) throws SQLException, IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new Contents(db, new DataOutputStream(bytes), null, pieceBytes).write();
        return bytes.toByteArray();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            UTF-8    | CREATE TABLE t (k, a, b)
            UTF-16le | CREATE TABLE t (k, a, b)
            UTF-16be | CREATE TABLE t (k, a, b)
            UTF-8    | CREATE TABLE t (k, a, b, column1 REAL DEFAULT 1, rowid, oid, _rowid_); CREATE INDEX i ON t (a, b)
            UTF-8    | CREATE TABLE t (k, a, b, PRIMARY KEY (a COLLATE NOCASE DESC, k)) WITHOUT ROWID
            UTF-8    | CREATE VIRTUAL TABLE t USING fts5(k, a, b)
            UTF-8    | CREATE VIRTUAL TABLE t USING rtree(k, low, high, +a, +b)
            """)
    void piecesGiveTheBytesOfWholeValues(String encoding, String table) throws Exception {
        Random random = new Random(1);
        try (Database db = create(encoding, table)) {
            for (int row = 0; row < 60; row++) {
                // SQLite accepts any bytes as text. The driver replaces those that are no UTF-8.
                String second = encoding.equals("UTF-8") && random.nextBoolean() ? "CAST(? AS TEXT)" : "?";
                db.update(
                        "INSERT INTO t (k, a, b) VALUES (?, ?, " + second + ")",
                        row * 37 % 61 + 1,
                        anyValue(random),
                        row % 7 == 0 ? null : anyValue(random));
            }

            byte[] whole = contents(db, WHOLE);
            for (int pieceBytes : new int[] {1, 5, 100}) {
                assertThat(contents(db, pieceBytes)).isEqualTo(whole);
            }
        }
    }

    private static Object anyValue(Random random) {
        String text = "aé\0€😀".repeat(random.nextInt(random.nextBoolean() ? 3 : 2000));
        byte[] damaged = text.getBytes(UTF_8);
        for (int i = 0; i < damaged.length / 3; i++) {
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
        }
        return switch (random.nextInt(5)) {
            case 0 -> random.nextLong();
            case 1 -> random.nextDouble();
            case 2 -> text;
            default -> Arrays.copyOf(damaged, random.nextInt(damaged.length + 1));
        };
    }

    @Test
    void descriptionsOfLargeValuesAreShortAndDifferWithTheValues() throws Exception {
        try (Database db = create("UTF-8", "CREATE TABLE t (a TEXT, b)")) {
            db.execute("INSERT INTO t VALUES (hex(zeroblob(600000)), 1), (hex(zeroblob(600000)) || 'x', 1)");
            List<String> rows = new ArrayList<>();

            new Contents(db, new DataOutputStream(new ByteArrayOutputStream()), rows::add).write();

            rows.removeIf(row -> !row.matches("the row \\[a=.* in table t"));
            assertThat(rows.stream().map(row -> row.substring(0, row.indexOf("b=1"))))
                    .hasSize(2)
                    .doesNotHaveDuplicates()
                    .allMatch(row -> row.length() < 100);
        }
    }

    @Test
    @Tag("integration")
    @Timeout(600)
    void nodesCompareValuesThatExceedTheirHeap() throws Exception {
        Path log = root.resolve("log");
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx40m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-Djava.io.tmpdir=" + root,
                        "-cp",
                        System.getProperty("java.class.path"),
                        SmallHeap.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(child.waitFor()).as(Files.readString(log)).isZero();
        } finally {
            child.destroyForcibly();
        }
    }

    static final class SmallHeap {
        private SmallHeap() {}

        public static void main(String[] args) {
            try (TestCluster<Mount<SqlMachine.Run, String, SqlMachine>> cluster =
                    TestCluster.start(2, builder -> SqlMachine.addTo(builder, "CREATE TABLE t (a, b)"))) {
                var insert = new SqlMachine.Run("INSERT INTO t VALUES (hex(zeroblob(21000000)), zeroblob(42000000))");
                assertThat(cluster.get(1).propose(insert, WAIT).join()).isEmpty();

                var result = cluster.node(1).admin().compareReplicas(WAIT).join();

                assertThat(result.checked()).hasSize(2);
                assertThat(result.differences()).isEmpty();
                cluster.assertReplicasAgree();
            }
        }
    }
}
