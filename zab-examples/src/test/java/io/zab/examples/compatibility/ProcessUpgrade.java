package io.zab.examples.compatibility;

import static io.zab.server.ChildJvm.DEADLINE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.server.ChildJvm;
import io.zab.server.client.NodeClient;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three processes from a release to the current code, and compares their state after each step.
 * Each version leads a follower of the other version that has missed writes. A subclass supplies the program.
 */
abstract class ProcessUpgrade {
    static final List<Integer> IDS = List.of(1, 2, 3);

    static final String CURRENT = System.getProperty("java.class.path");
    private static final int RESTARTS_MAX = 5;

    /** The class path of the old nodes. */
    String release;

    final Map<Integer, ChildJvm> nodes = new TreeMap<>();
    private int rounds;

    @TempDir
    Path directory;

    abstract ChildJvm launch(int id, String classPath) throws Exception;

    /** Returns the leader's id, or 0 unless this node is a ready voter. */
    abstract int leaderSeenBy(int id) throws Exception;

    /** Uses the program's features through a node. Returns false after a failure that an election may cause. */
    abstract boolean tryRound(int id, String name) throws Exception;

    abstract void assertEqualState() throws Exception;

    /** Checks what must hold after each step, when all nodes run. */
    abstract void verifyStep() throws Exception;

    @AfterEach
    void killNodes() throws InterruptedException {
        for (ChildJvm node : nodes.values()) {
            node.kill();
            node.awaitExit();
        }
    }

    static String withTestClasses(Path releaseJar) {
        return releaseJar + File.pathSeparator + Path.of("target/test-classes");
    }

    void start(Path releaseJar) throws Exception {
        release = withTestClasses(releaseJar);
        for (int id : IDS) {
            nodes.put(id, launch(id, release));
        }
        awaitLeader();
    }

    void upgrade() throws Exception {
        useAndCompare();
        List<Integer> old = new ArrayList<>(IDS);
        while (old.size() > 1) {
            int follower = old.remove(old.get(0) == awaitLeader() ? 1 : 0);
            // The first node resumes from its own files alone: a snapshot from the leader would hide a misread.
            restart(follower, CURRENT, old.size() == 1);
            useAndCompare();
        }

        // A stall of the machine can cause a further election, which the old node may win.
        int last = old.get(0);
        int restarts = 0;
        do {
            assertThat(restarts++).as("restarts after which node %d led", last).isLessThan(RESTARTS_MAX);
            restart(last, release, true);
        } while (awaitLeader() == last);
        useAndCompare();

        restart(last, CURRENT, false);
        useAndCompare();
    }

    void restart(int id, String classPath, boolean missWrites) throws Exception {
        nodes.get(id).stop();
        nodes.remove(id);
        if (missWrites) {
            roundOnEachNode();
        }
        nodes.put(id, launch(id, classPath));
        awaitLeader();
        assertThat(dataDir(id)).isDirectory();
        assertThat(dataDir(id).resolve("quarantine")).doesNotExist();
    }

    /** Restarts a node that need not become a ready voter. */
    void replace(int id, String classPath) throws Exception {
        nodes.get(id).stop();
        nodes.put(id, launch(id, classPath));
    }

    private void useAndCompare() throws Exception {
        roundOnEachNode();
        verifyStep();
        assertEqualState();
    }

    void roundOnEachNode() throws Exception {
        for (int id : nodes.keySet()) {
            await("a round through node " + id, () -> tryRound(id, "round-" + rounds++));
        }
    }

    int awaitLeader() throws Exception {
        Set<Integer> leaders = new HashSet<>();
        await("one leader of all nodes", () -> {
            leaders.clear();
            for (int id : IDS) {
                leaders.add(leaderSeenBy(id));
            }
            return leaders.size() == 1 && !leaders.contains(0);
        });
        return leaders.iterator().next();
    }

    /** Implements {@link #leaderSeenBy} for a server. */
    static int leaderSeenAt(NodeClient http, URI api) throws InterruptedException {
        try {
            return http.get(api, "/health/ready", DEADLINE).status() == 200
                            && http.get(api, "/members", DEADLINE).json().get("leader") instanceof Number leader
                    ? leader.intValue()
                    : 0;
        } catch (IOException _) {
            return 0; // The node is starting.
        }
    }

    /** Sends a command to an {@link EmbeddedNode}, and returns its answer. */
    static String ask(ChildJvm node, String command, String argument) throws IOException {
        assertThat(node.process().isAlive()).as(node::logTail).isTrue();
        node.process()
                .outputWriter(UTF_8)
                .append(command + " " + argument + "\n")
                .flush();
        String answer = node.process().inputReader(UTF_8).readLine();
        assertThat(answer).as(node::logTail).isNotNull();
        return answer;
    }

    /** Checks the file of some {@link Contender}s. */
    static void assertNoTurnsOverlapped(Path turns) throws IOException {
        List<String> events = Files.readAllLines(turns);
        long lastToken = 0;
        for (int i = 0; i < events.size(); i += 2) {
            assertThat(events.get(i + 1)).isEqualTo(events.get(i).replace(" begin", " end"));
            long token = Long.parseLong(events.get(i).split(" ")[0]);
            assertThat(token).as("the token after %d", lastToken).isGreaterThan(lastToken);
            lastToken = token;
        }
    }

    Path home(int id) throws IOException {
        return Files.createDirectories(directory.resolve("node-" + id));
    }

    Path dataDir(int id) throws IOException {
        return home(id).resolve("zab");
    }

    /** Polls a condition. It fails at once if a node has exited. */
    void await(String what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        while (!condition.call()) {
            if (System.nanoTime() - deadline > 0
                    || !nodes.values().stream().allMatch(node -> node.process().isAlive())) {
                StringBuilder logs = new StringBuilder();
                nodes.forEach(
                        (id, node) -> logs.append("\nNode " + id + ", " + node.process() + ":\n" + node.logTail()));
                throw new AssertionError("Gave up waiting for " + what + logs);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }
}
