package io.zab.examples.processes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.compatibility.BaselineRelease;
import io.zab.examples.tools.machine.FreePorts;
import io.zab.server.ChildJvm;
import io.zab.server.client.NodeClient;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades a cluster of 0.1.0 example nodes, one at a time, to nodes that use the recipes at once. */
@Tag("long")
@Timeout(600)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs SIGTERM and Bash")
class RecipesUpgradeTest {
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final int SNAPSHOT_EVERY = 10;

    private static String baseline;

    private final NodeClient client = new NodeClient();
    private final History history = new History();
    private final Map<Integer, ChildJvm> old = new HashMap<>();
    private final Map<Integer, Member> upgraded = new HashMap<>();
    private final List<String> keys = new ArrayList<>();
    private List<Integer> ports;

    @TempDir
    Path directory;

    @BeforeAll
    static void buildBaseline() throws Exception {
        URL testClasses =
                BaselineLauncher.class.getProtectionDomain().getCodeSource().getLocation();
        baseline = BaselineRelease.exampleJar("0.1.0") + File.pathSeparator + Path.of(testClasses.toURI());
    }

    @BeforeEach
    void findPorts() throws IOException {
        ports = FreePorts.find(2 * IDS.size());
    }

    @AfterEach
    void killAll() throws InterruptedException {
        old.values().forEach(ChildJvm::kill);
        upgraded.values().forEach(Member::kill);
        for (ChildJvm node : old.values()) {
            node.awaitExit();
        }
        for (Member node : upgraded.values()) {
            node.awaitEnd();
        }
    }

    @Test
    void recipesWaitForTheLastOldNodeAndThenPreventDowngrade() throws Exception {
        for (int id : IDS) {
            startOld(id);
        }
        for (int id : IDS) {
            assertOldNodeServes(id);
        }

        // Before the activation, a node can go back, even after it has tried the recipes and taken a snapshot.
        upgrade(3);
        writeUntilSnapshot(3);
        assertFailsNaming(3, "lock billing", "[1, 2]");
        upgraded.remove(3).stop();
        startOld(3);
        assertOldNodeServes(3);

        // The announcements of node 3 are still in the log, but must no longer count.
        upgrade(1);
        upgrade(2);
        makeLeader(1);
        assertFailsNaming(2, "lock billing", "[3]");
        assertOldNodeServes(3);
        makeLeader(3);
        assertFailsNaming(1, "lock billing", "[3]");
        assertFailsNaming(2, "count visits", "[3]");
        assertOldNodeServes(3);

        upgrade(3);
        List<Long> tokens = new ArrayList<>();
        for (int id : IDS) {
            tokens.add(Long.parseLong(upgraded.get(id).require("lock billing")));
        }
        assertThat(tokens).isSorted().doesNotHaveDuplicates();

        assertOldVersionRefusesDirectory(3);
        startNew(3);
        assertThat(Long.parseLong(upgraded.get(3).require("lock billing"))).isGreaterThan(tokens.get(2));
        for (String key : keys) {
            assertThat(upgraded.get(3).require("get " + key)).isEqualTo(key);
        }
    }

    // ---- Steps

    private void upgrade(int id) throws Exception {
        old.get(id).stop();
        old.remove(id);
        startNew(id);
    }

    private void startNew(int id) throws Exception {
        List<String> settings =
                List.of("peers=" + peers(), "followerTimeout=1000", "lease=3000", "snapshotEvery=" + SNAPSHOT_EVERY);
        Member member = new Member(id, "new" + id, directory, settings, history);
        upgraded.put(id, member);
        history.await("node " + id + " is a ready voter", () -> member.status().leader() != 0);
    }

    private void startOld(int id) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("node", "--id", "" + id, "--cluster", peers()));
        arguments.addAll(List.of("--name", RecipeNode.CLUSTER, "--data", data(id).toString()));
        arguments.addAll(List.of("--http", http(id).getAuthority(), "--until-stdin-closes"));
        Path log = directory.resolve("old" + id + ".log");
        Files.deleteIfExists(log);
        old.put(id, new ChildJvm(baseline, BaselineLauncher.class.getName(), arguments, log, false));
    }

    private void writeUntilSnapshot(int id) throws Exception {
        retry("node " + id + " has taken a snapshot", () -> {
            String key = "key" + keys.size();
            upgraded.get(id).require("put " + key);
            keys.add(key);
            try (Stream<Path> files = Files.list(data(id).resolve("snapshots"))) {
                return files.anyMatch(file -> file.toString().endsWith(".snap"));
            }
        });
    }

    /** The example has no route for a transfer, but an old leader transfers its leadership when it is stopped. */
    private void makeLeader(int id) throws Exception {
        retry("node " + id + " leads", () -> {
            int leader = upgraded.get(1).status().leader();
            if (leader != id && upgraded.containsKey(leader)) {
                upgraded.get(leader).ask("transfer " + id);
            } else if (leader != id && old.containsKey(leader)) {
                old.get(leader).stop();
                startOld(leader);
                assertOldNodeServes(leader);
            }
            return leader == id;
        });
    }

    // ---- Checks

    /** On a slow machine a call may fail for another reason first, but it must never succeed. */
    private void assertFailsNaming(int id, String command, String peers) throws Exception {
        retry(command + " at node " + id + " fails and names " + peers, () -> {
            Member.Reply reply = upgraded.get(id).ask(command);
            assertThat(reply.ok()).as("%s succeeds", command).isFalse();
            return reply.text().contains("peers " + peers + " have not announced it");
        });
    }

    private void assertOldNodeServes(int id) throws Exception {
        String written = "key" + keys.size();
        retry("old node " + id + " accepts a write", () -> {
            NodeClient.Answer answer = client.put(http(id), written, written.getBytes(UTF_8), ChildJvm.DEADLINE);
            return answer.status() == 200;
        });
        keys.add(written);
        for (String key : keys) {
            retry(
                    "old node " + id + " reads " + key,
                    () -> get(id, "/kv/" + key).text().equals(key));
        }
        retry("old node " + id + " is a voter", () -> {
            Map<String, ?> status = get(id, "/status").json();
            assertThat(status.get("quarantine")).isNull();
            return Boolean.TRUE.equals(status.get("counts")) && Boolean.TRUE.equals(status.get("formed"));
        });
    }

    private void assertOldVersionRefusesDirectory(int id) throws Exception {
        upgraded.remove(id).stop();
        Map<Path, String> before = contents(data(id));

        startOld(id);

        assertThat(old.get(id).awaitExit()).isNotZero();
        assertThat(old.remove(id).logTail()).contains("format 2");
        assertThat(contents(data(id))).isEqualTo(before);
    }

    /** Hashes every entry except the lock file, in which each process that opens the directory names itself. */
    private static Map<Path, String> contents(Path folder) throws Exception {
        Map<Path, String> hashes = new TreeMap<>();
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path path : all.filter(entry -> !entry.endsWith("LOCK")).toList()) {
                byte[] bytes = Files.isDirectory(path) ? new byte[0] : Files.readAllBytes(path);
                byte[] hash = MessageDigest.getInstance("SHA-256").digest(bytes);
                hashes.put(folder.relativize(path), HexFormat.of().formatHex(hash));
            }
        }
        return hashes;
    }

    /** Repeats an attempt until it returns true. Every old node must keep running meanwhile. */
    private void retry(String what, Callable<Boolean> attempt) throws Exception {
        long until = System.nanoTime() + ChildJvm.DEADLINE.toNanos();
        IOException failure = null;
        while (until - System.nanoTime() > 0) {
            for (int id : List.copyOf(old.keySet())) {
                assertOldNodeRuns(id);
            }
            try {
                if (attempt.call()) {
                    return;
                }
            } catch (IOException e) {
                failure = e;
            }
            Background.pace(20);
        }
        throw new AssertionError("The deadline passed before " + what, failure);
    }

    private void assertOldNodeRuns(int id) throws IOException {
        ChildJvm node = old.get(id);
        if (!node.process().isAlive()) {
            // The only excuse: on a busy host, 0.1.0 gives up starting if it cannot bind its port within 2 s.
            assertThat(node.logTail())
                    .as("log of old node %d, which has exited", id)
                    .contains("transport are held up");
            startOld(id);
        }
    }

    private NodeClient.Answer get(int id, String path) throws IOException, InterruptedException {
        return client.get(http(id), path, ChildJvm.DEADLINE);
    }

    private String peers() {
        return IDS.stream()
                .map(id -> id + "=" + RecipeNode.HOST + ":" + ports.get(id - 1))
                .collect(Collectors.joining(","));
    }

    private URI http(int id) {
        return URI.create("http://" + RecipeNode.HOST + ":" + ports.get(IDS.size() + id - 1));
    }

    private Path data(int id) {
        return Member.dataDirectory(directory, id);
    }
}
