package io.zab.sqlite;

import static io.zab.sqlite.SqlMachine.REJECTED;
import static io.zab.sqlite.SqlMachine.execute;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Mount;
import io.zab.Storage;
import io.zab.sqlite.SqlMachine.Run;
import io.zab.testkit.cluster.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Runs the start of some of SQLite's sqllogictest files on three nodes under faults, and compares each result with the plain driver's. */
@Tag("long")
@Timeout(1500)
@EnabledIfSystemProperty(
        named = "zab.sqllogictest",
        matches = "true",
        disabledReason = "-Dzab.sqllogictest fetches its files")
class SqlLogicTest {
    private static final List<String> FILES = """
            evidence/in1
            evidence/in2
            evidence/slt_lang_aggfunc
            evidence/slt_lang_createtrigger
            evidence/slt_lang_createview
            evidence/slt_lang_dropindex
            evidence/slt_lang_droptable
            evidence/slt_lang_droptrigger
            evidence/slt_lang_dropview
            evidence/slt_lang_reindex
            evidence/slt_lang_replace
            evidence/slt_lang_update
            select1
            select2
            index/between/10/slt_good_0
            index/delete/10/slt_good_0
            index/orderby/10/slt_good_0
            index/view/10/slt_good_1
            random/aggregates/slt_good_0
            random/expr/slt_good_0
            random/groupby/slt_good_0
            random/select/slt_good_0""".lines().toList();
    private static final int STATEMENTS_PER_FILE = 1_000;
    private static final int STATEMENTS_PER_KILL = 500;
    private static final Duration WAIT = Duration.ofMinutes(3);
    private static final Pattern RECORD = Pattern.compile("(?ms)^(?:statement|query) [^\n]*\n(.*?)(?:^----|\\z)");
    private static final Pattern OTHER_ENGINE = Pattern.compile("(?m)^(skipif sqlite|onlyif (?!sqlite))");

    private final Storage[] disks = {Storage.inMemory(), Storage.inMemory(), Storage.inMemory()};
    private final List<String> differences = new ArrayList<>();
    private final List<String> refused = new ArrayList<>();
    private int statements;
    private int errors;
    private int kills;

    @Test
    void resultsEqualThePlainDriversThroughKillsAndAWipedNode() throws Exception {
        try (var cluster = TestCluster.start(
                        3,
                        (id, builder) ->
                                SqlMachine.addTo(builder.storage(disks[id - 1]).snapshotEvery(300, 1 << 20), ""));
                Connection plain = DriverManager.getConnection("jdbc:sqlite::memory:")) {
            for (String file : FILES) {
                List<String> all = read(file);
                assertThat(all).as(file).isNotEmpty();
                for (int from = 0; from < all.size(); from += STATEMENTS_PER_KILL) {
                    run(cluster, plain, all.subList(from, Math.min(all.size(), from + STATEMENTS_PER_KILL)));
                }
                if (file.startsWith("index/delete")) {
                    cluster.kill(2);
                    disks[1] = Storage.inMemory();
                    cluster.start(2);
                }
                compareAndDropTables(cluster, plain);
            }
        }
        System.out.printf(
                "%d statements, %d differed, %d refused, %d failed on both sides, %d kills. Refused: %s%n",
                statements, differences.size(), refused.size(), errors, kills, refused);
        assertThat(differences).isEmpty();
        assertThat(refused)
                .allMatch(sql -> sql.startsWith("CREATE TEMP") || sql.contains(String.valueOf(Long.MAX_VALUE)));
    }

    private static List<String> read(String file) throws IOException {
        try (InputStream in = SqlLogicTest.class.getResourceAsStream("/test/" + file + ".test")) {
            String text = new String(Objects.requireNonNull(in, file).readAllBytes(), StandardCharsets.UTF_8)
                    .replace("\r", "");
            return Pattern.compile("\n\n+")
                    .splitAsStream(text)
                    .filter(record -> !OTHER_ENGINE.matcher(record).find())
                    .flatMap(record -> RECORD.matcher(record).results())
                    .map(found -> found.group(1).strip())
                    .limit(STATEMENTS_PER_FILE)
                    .toList();
        }
    }

    /** Proposes each statement as a command, and kills another node while they are in flight. */
    private void run(TestCluster<Mount<Run, String, SqlMachine>> cluster, Connection plain, List<String> batch)
            throws Exception {
        cluster.ids().forEach(cluster::awaitReady);
        int victim = kills++ % 3 + 1;
        var results = batch.stream()
                .map(sql -> cluster.get(victim % 3 + 1).propose(new Run(sql), WAIT))
                .toList();
        cluster.kill(victim);
        for (int i = 0; i < batch.size(); i++) {
            compare(plain, batch.get(i), results.get(i).get());
        }
        cluster.start(victim);
    }

    private void compare(Connection plain, String sql, String result) {
        statements++;
        if (result.startsWith(REJECTED) && result.contains(" is refused: ")) {
            refused.add(sql);
            return;
        }
        String expected;
        try {
            expected = execute(plain, sql);
        } catch (SQLException e) {
            errors++;
            expected = REJECTED + e.getMessage();
        }
        if (!result.equals(expected)) {
            differences.add(sql + " gave " + result + " instead of " + expected);
        }
    }

    private static void compareAndDropTables(TestCluster<Mount<Run, String, SqlMachine>> cluster, Connection plain)
            throws Exception {
        cluster.assertReplicasAgree();
        String selects =
                execute(plain, "SELECT 'SELECT * FROM ' || name || ';' FROM sqlite_schema WHERE type = 'table'");
        for (int id : cluster.ids()) {
            assertThat(Sqlite.query(cluster.get(id), db -> execute(db, selects), WAIT)
                            .get())
                    .isEqualTo(execute(plain, selects));
        }
        String drops = execute(
                plain, "SELECT format('DROP %s %s;', type, name) FROM sqlite_schema WHERE type IN ('table', 'view')");
        assertThat(cluster.get(1).propose(new Run(drops), WAIT).get()).isEqualTo(execute(plain, drops));
    }
}
