package io.zab.examples.compatibility;

import static io.zab.examples.compatibility.SqliteNode.FAILED;
import static io.zab.examples.compatibility.SqliteNode.REJECTED;
import static io.zab.server.ChildJvm.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.tools.machine.FreePorts;
import io.zab.server.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.sqlite.JDBC;

/** Upgrades a SQLite cluster of the last release under writes whose effects depend on the constructor's rules. */
@Tag("long")
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs Bash")
class SqliteUpgradeTest extends ProcessUpgrade {
    private static final int OBSERVER = 9;

    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
    private final AtomicInteger writes = new AtomicInteger();

    /** A node answers one request at a time. The locks are fair, so that the writer cannot starve the test. */
    private final Map<ChildJvm, Lock> locks = new ConcurrentHashMap<>();

    private String peers;
    private String releasedSqlite;
    private int version = 1;
    private boolean startEmpty;

    @Test
    void writesKeepTheirResultsThroughUpgradeDowngradeMoveToScriptsAndReplay() throws Exception {
        Path jar = BaselineRelease.exampleJar();
        Path driver = Path.of(
                JDBC.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        releasedSqlite = File.pathSeparator + jar.resolveSibling("zab-sqlite.jar") + File.pathSeparator + driver;
        List<Integer> ports = FreePorts.find(IDS.size());
        peers = IDS.stream().map(id -> id + "=127.0.0.1:" + ports.get(id - 1)).collect(Collectors.joining(","));
        start(jar);

        // A node without a log always gets a full copy. To replay every command, this one joins before the first.
        nodes.put(OBSERVER, launch(OBSERVER, release));
        assertThat(answer(OBSERVER, "rows")).isEqualTo("null");
        nodes.get(OBSERVER).stop();
        nodes.remove(OBSERVER);

        upgrade();
        for (int id : IDS) {
            restartAndCompare(id, release);
        }

        version = 2;
        for (int id : IDS) {
            assertThat(results()).containsExactlyInAnyOrder("add Optional[Ann]", "rollback " + REJECTED);
            restartAndCompare(id, CURRENT);
        }
        await("the new rules", () -> answer(1, "version").equals("2"));
        roundOnEachNode();
        assertThat(results())
                .containsExactlyInAnyOrder("add Optional[Ann]", "rollback " + REJECTED, "add Ann", "rollback Ann");

        nodes.put(OBSERVER, launch(OBSERVER, CURRENT));
        assertEqualState();
        Map<String, String> skipped = new HashMap<>(acknowledged);
        List.of(answer(OBSERVER, "applied").split(" ")).forEach(skipped::remove);
        assertThat(skipped.size())
                .as("commands that were not replayed into the empty database")
                .isZero();

        startEmpty = true;
        restartAndCompare(2, CURRENT);
    }

    private List<String> results() {
        return acknowledged.entrySet().stream()
                .map(write -> write.getKey().replaceFirst("\\d+", " ") + write.getValue())
                .distinct()
                .toList();
    }

    private void restartAndCompare(int id, String classPath) throws Exception {
        restart(id, classPath, true);
        roundOnEachNode();
        verifyStep();
        assertEqualState();
    }

    /** Writes through another node during the whole restart. */
    @Override
    void restart(int id, String classPath, boolean missWrites) throws Exception {
        ChildJvm other = nodes.get(id % IDS.size() + 1);
        AtomicBoolean restarted = new AtomicBoolean();
        FutureTask<Void> writer = new FutureTask<>(() -> {
            while (!restarted.get()) {
                tryWrites(other);
            }
            return null;
        });
        new Thread(writer, "writer").start();
        try {
            super.restart(id, classPath, missWrites);
        } finally {
            restarted.set(true);
        }
        writer.get(DEADLINE.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    ChildJvm launch(int id, String classPath) throws IOException {
        if (startEmpty) {
            Files.move(dataDir(id), home(id).resolve("lost"));
        }
        List<String> arguments = List.of(
                String.valueOf(version),
                "zab.id=" + id,
                "zab.peers=" + peers,
                "zab.data-dir=" + dataDir(id),
                "zab.observer=" + (id == OBSERVER),
                // Without the hold, a newer version of the recipes would become active, and no node could go back.
                "zab.hold-upgrades=" + (version == 1 && id != OBSERVER),
                "zab.tls.enabled=false",
                "zab.startup-timeout=" + DEADLINE,
                "zab.snapshot-every.transactions=100000000",
                "zab.snapshot-every.log-size=1GB");
        return new ChildJvm(
                List.of("-Djava.io.tmpdir=" + home(id)),
                classPath.equals(CURRENT) ? classPath : classPath + releasedSqlite,
                SqliteNode.class.getName(),
                arguments,
                home(id).resolve("log"),
                true);
    }

    @Override
    int leaderSeenBy(int id) throws IOException {
        return Integer.parseInt(askInTurn(nodes.get(id), "leader", ""));
    }

    @Override
    boolean tryRound(int id, String name) throws IOException {
        return tryWrites(nodes.get(id));
    }

    private boolean tryWrites(ChildJvm node) throws IOException {
        for (String command : List.of("add", "rollback")) {
            String name = command + writes.incrementAndGet();
            String result = askInTurn(node, command, name);
            if (result.equals(FAILED)) {
                return false;
            }
            acknowledged.put(name, result);
        }
        return true;
    }

    @Override
    void verifyStep() throws Exception {
        Map<String, String> authors = new HashMap<>();
        for (String row : answer(1, "rows").split(" ")) {
            String[] columns = row.split("=");
            assertThat(authors.put(columns[0], columns[1]))
                    .as("an earlier copy of %s", row)
                    .isNull();
        }
        acknowledged.forEach((name, result) ->
                assertThat(authors.getOrDefault(name, REJECTED)).as(name).isEqualTo(result));
    }

    @Override
    void assertEqualState() throws Exception {
        String rows = answer(1, "rows");
        for (int id : nodes.keySet()) {
            assertThat(answer(id, "rows").equals(rows))
                    .as("node %d has the rows of node 1", id)
                    .isTrue();
            await("a comparison of all running nodes", () -> {
                String result = answer(id, "compare");
                assertThat(result).doesNotContain("differ");
                return result.contains("nodes " + nodes.keySet() + " agree");
            });
            assertThat(Files.readAllLines(home(id).resolve("log")).stream().filter(line -> line.contains("differ")))
                    .as("alarms of node %d", id)
                    .isEmpty();
        }
    }

    /** Repeats a request until it succeeds. */
    private String answer(int id, String request) throws Exception {
        AtomicReference<String> answer = new AtomicReference<>();
        await(request + " at node " + id, () -> {
            answer.set(askInTurn(nodes.get(id), request, ""));
            return !answer.get().equals(FAILED);
        });
        return answer.get();
    }

    private String askInTurn(ChildJvm node, String command, String argument) throws IOException {
        Lock lock = locks.computeIfAbsent(node, _ -> new ReentrantLock(true));
        lock.lock();
        try {
            return ask(node, command, argument);
        } finally {
            lock.unlock();
        }
    }
}
