package io.zab.spring.consumer;

import static io.zab.spring.consumer.BankCluster.IDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.spring.Contexts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Builds samples/sqlite outside the checkout, and kills its processes. SIGKILL keeps the page cache, so this tests no fsync. */
@Tag("long")
@Timeout(1800)
class SqliteSampleTest {
    private static final String NOTES = "example.notes.NotesNode";

    private static ConsumerProject project;
    private static Path jar;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final Random random = new Random(1);

    @BeforeAll
    static void build(@TempDir Path shared) throws Exception {
        project = ConsumerProject.withSample(shared, "sqlite");
        jar = project.target("sqlite").resolve("bank.jar");
    }

    @AfterAll
    static void unlink() throws IOException {
        if (project != null) {
            project.unlinkRepository();
        }
    }

    @Test
    void sampleRunsItsTestsAndOneCommandStartsThreeNodes() throws Exception {
        assertThat(jar.resolveSibling("surefire-reports/example.bank.BankTest.txt"))
                .content()
                .containsPattern("Tests run: [1-9]\\d*, Failures: 0, Errors: 0, Skipped: 0");

        try (ChildProcess cluster = ChildProcess.java(directory, "-jar", jar.toString(), Contexts.peers(3))) {
            cluster.type("1 open alice 100\n1 open bob 0\n1 pay alice bob 30 rent");
            cluster.awaitOutput("node 1: transfer 1");
            cluster.type("1 kill\n2 pay alice bob 5 tea");
            cluster.awaitOutput("node 2: transfer 2");
            cluster.type("1 start\n1 balance bob");
            cluster.awaitOutput("node 1: Account[name=bob, balance=35]");
            assertThat(cluster.output()).doesNotContain("ERROR");
        }
    }

    @Test
    void everyAcknowledgedTransferIsAppliedOnceThroughFiftyKills() throws Exception {
        try (BankCluster cluster = new BankCluster(jar, directory)) {
            cluster.create();
            cluster.awaitLoad(200);
            List<List<File>> before =
                    IDS.stream().map(id -> databases(cluster, id)).toList();
            while (cluster.kills() < 36) {
                killSome(cluster);
            }
            assertThat(IDS.stream().map(id -> databases(cluster, id)))
                    .as("the databases, which restarts must keep")
                    .isEqualTo(before);

            killDuring(cluster, 1, List.of(1), () -> isReceiving(cluster, 1));
            killDuring(cluster, 2, List.of(2), () -> isRestoring(cluster, 2));
            // One of the others is the sender.
            killDuring(cluster, 3, List.of(1, 2), () -> isReceiving(cluster, 3));
            killDuring(cluster, 1, IDS, () -> isRestoring(cluster, 1));
            do {
                killSome(cluster);
            } while (cluster.kills() < 50);

            System.out.println(cluster.assertLedgersMatchReceipts());
        }
    }

    @Test
    void existingFileMovesIntoThreeProcessesAndOutlivesItsFirstNode() throws Exception {
        try (Connection old = DriverManager.getConnection("jdbc:sqlite:" + directory.resolve("old.db"))) {
            old.createStatement()
                    .executeUpdate(
                            "CREATE TABLE notes (id INTEGER PRIMARY KEY AUTOINCREMENT, text); INSERT INTO notes (id) VALUES (40)");
        }
        try (ChildProcess move = ChildProcess.java(
                directory, "-cp", jar.toString(), NOTES, "move-in", "old.db", "first.backup", "data/1")) {
            move.awaitExit(0);
        }
        String peers = Contexts.peers(3);
        try (ChildProcess second = startNotes(2, peers);
                ChildProcess third = startNotes(3, peers)) {
            try (ChildProcess first = startNotes(1, peers)) {
                ask(first, "add-voters", "nodes 2 and 3 vote");
                ask(second, "milk", "note 41 of 2");
                ask(third, "tea", "note 42 of 3");
            }
            Files.move(directory.resolve("data/1"), directory.resolve("lost"));
            try (ChildProcess first = startNotes(1, peers)) {
                ask(first, "bread", "note 43 of 4");
            }
        }
    }

    private ChildProcess startNotes(int id, String peers) throws IOException {
        var settings =
                new TreeMap<>(Map.of("ZAB_CLUSTER", "notes", "ZAB_JOIN_ONLY", "true", "ZAB_TLS_ENABLED", "false"));
        settings.putAll(Map.of("ZAB_PEERS", peers, "ZAB_ID", "" + id, "ZAB_DATA_DIR", "data/" + id));
        return ChildProcess.java(directory, settings, "-cp", jar.toString(), NOTES);
    }

    private static void ask(ChildProcess node, String line, String answer) throws Exception {
        node.type(line);
        node.awaitOutput(answer);
    }

    /** Kills one, two or all nodes under load, and starts them again. */
    private void killSome(BankCluster cluster) throws Exception {
        List<Integer> ids = new ArrayList<>(IDS);
        Collections.shuffle(ids, random);
        List<Integer> victims = ids.subList(0, 1 + random.nextInt(3));
        cluster.kill(victims);
        restart(cluster, victims);
    }

    private void restart(BankCluster cluster, List<Integer> victims) throws Exception {
        cluster.allowTransfers(60);
        for (int id : victims) {
            cluster.start(id);
        }
        cluster.awaitLoad(10 + random.nextInt(60));
    }

    /** Wipes a node, and kills the victims in a phase of its full copy. It repeats that until the files show that the kill hit it. */
    private void killDuring(BankCluster cluster, int wiped, List<Integer> victims, BooleanSupplier phase)
            throws Exception {
        for (int attempt = 0; attempt < 10; attempt++) {
            cluster.kill(List.of(wiped));
            cluster.wipe(wiped);
            cluster.start(wiped);
            cluster.allowTransfers(0);
            cluster.await("the node connects", () -> !databases(cluster, wiped).isEmpty());
            cluster.allowTransfers(1_000_000);
            cluster.await(
                    "the full copy",
                    () -> phase.getAsBoolean() || databaseBytes(cluster, wiped) >= BankCluster.STATE_BYTES);
            cluster.kill(victims);
            boolean hit = phase.getAsBoolean();
            restart(cluster, victims);
            if (hit) {
                return;
            }
        }
        throw new AssertionError("Each full copy to node " + wiped + " ended before the kill");
    }

    private static boolean isReceiving(BankCluster cluster, int id) {
        return cluster.files(id, "snapshots").stream()
                .anyMatch(file -> file.getName().endsWith(".received") && isPartial(file.length()));
    }

    private static boolean isRestoring(BankCluster cluster, int id) {
        return isPartial(databaseBytes(cluster, id))
                && cluster.files(id, "snapshots").stream()
                        .anyMatch(file -> file.getName().endsWith(".snap") && file.length() >= BankCluster.STATE_BYTES);
    }

    private static boolean isPartial(long bytes) {
        return bytes > 1 << 20 && bytes < BankCluster.STATE_BYTES;
    }

    private static List<File> databases(BankCluster cluster, int id) {
        return cluster.files(id, "state").stream()
                .filter(file -> file.isDirectory() && !file.getName().contains(".copy-"))
                .toList();
    }

    private static long databaseBytes(BankCluster cluster, int id) {
        return databases(cluster, id).stream()
                .flatMap(folder -> cluster.files(id, "state/" + folder.getName()).stream())
                .mapToLong(File::length)
                .sum();
    }
}
