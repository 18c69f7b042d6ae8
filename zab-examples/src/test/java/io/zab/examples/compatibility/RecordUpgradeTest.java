package io.zab.examples.compatibility;

import static io.zab.server.ChildJvm.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.tools.machine.FreePorts;
import io.zab.server.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Upgrades three voters and an observer that all update one record and delete ranges in it, and the server through which a client connects. The
 * observer and the client each keep one lock, and contend for another. After the rollout, one voter goes back and
 * forth again. The load pauses only to compare the nodes.
 */
@Tag("long")
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs Bash")
class RecordUpgradeTest extends ProcessUpgrade {
    private static final String TOKEN = "0123456789abcdef-upgrade";
    private static final String OBSERVER = "observer";
    private static final String CLIENT = "client";

    private final Map<String, ChildJvm> services = new TreeMap<>();
    private List<Integer> ports;
    private Path updates;
    private Path turns;
    private ChildJvm server;

    @AfterEach
    void killServices() throws InterruptedException {
        List<ChildJvm> all = new ArrayList<>(services.values());
        Optional.ofNullable(server).ifPresent(all::add);
        for (ChildJvm process : all) {
            process.kill();
            process.awaitExit();
        }
    }

    @Test
    void upgradeUnderLoadLosesNoUpdateAndNoLock() throws Exception {
        ports = FreePorts.find(IDS.size() + 2);
        updates = Files.createFile(directory.resolve(RecordNode.UPDATES));
        turns = Files.createFile(directory.resolve(RecordNode.TURNS));
        Files.writeString(directory.resolve("tokens"), TOKEN + " client ns=* app=*");
        start(BaselineRelease.exampleJar());
        startServer(release);
        startService(OBSERVER, release, "zab.observer=true", "zab.cluster=example", "zab.peers=" + peers());
        startService(CLIENT, release, "zab.servers=" + address(3), "zab.token=" + TOKEN);
        tellAll("start-load");

        upgrade();

        // The observers make the voters hold the records' new format back.
        await("the held format", () -> ask(nodes.get(1), "pending", "").contains("command format is held back"));
        restart(1, release, true);
        verifyStep();
        assertEqualState();
        restart(1, CURRENT, false);

        server.stop();
        startServer(CURRENT);
        verifyStep();

        tell(services.get(OBSERVER), "stop-load");
        services.get(OBSERVER).stop();
        startService(OBSERVER, CURRENT, "zab.observer=true", "zab.cluster=example", "zab.peers=" + peers());
        tell(services.get(OBSERVER), "start-load");
        await("the end of the upgrade", () -> confirms(nodes.get(1), "finish", ""));
        await("the recipes' current version", () -> confirms(nodes.get(1), "finished", ""));
        await(
                "the records' current format",
                () -> ask(nodes.get(1), "pending", "").equals("[]"));
        for (int round = 0; round < Ledger.WINDOW_MAX; round++) {
            roundOnEachNode();
        }
        verifyStep();
        assertEqualState();

        tellAll("stop-load");
        assertNoUpdateIsLost();
        assertNoTurnsOverlapped(turns);
    }

    /** The voter stops while it has an update in flight. */
    @Override
    void restart(int id, String classPath, boolean missWrites) throws Exception {
        super.restart(id, classPath, missWrites);
        tell(nodes.get(id), "start-load");
    }

    @Override
    ChildJvm launch(int id, String classPath) throws IOException {
        return launch(
                "voter-" + id,
                classPath,
                "zab.cluster=example",
                "zab.id=" + id,
                "zab.peers=" + peers(),
                "zab.data-dir=" + dataDir(id),
                "zab.segment-size=64KB",
                "zab.snapshot-every.transactions=200",
                "zab.snapshot-every.log-size=1MB");
    }

    private ChildJvm launch(String name, String classPath, String... settings) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                name,
                directory.toString(),
                "zab.tls.enabled=false",
                "zab.recipes.lease=" + DEADLINE,
                "zab.propose-timeout=" + DEADLINE,
                "zab.startup-timeout=" + DEADLINE));
        arguments.addAll(List.of(settings));
        return new ChildJvm(classPath, RecordNode.class.getName(), arguments, directory.resolve(name + ".log"), true);
    }

    private void startService(String name, String classPath, String... settings) throws Exception {
        services.put(name, launch(name, classPath, settings));
        await("the lock of the " + name, () -> confirms(services.get(name), "keep", name));
    }

    /** Only a server has a client port, and it cannot mount a record, so it joins as an observer. */
    private void startServer(String classPath) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("node", "--observer", "--peers", peers()));
        arguments.addAll(List.of("--http", address(4), "--client-port", address(3), "--client-plaintext"));
        arguments.addAll(List.of("--client-tokens", "" + directory.resolve("tokens"), "--until-stdin-closes"));
        server = new ChildJvm(classPath, "io.zab.examples.Main", arguments, directory.resolve("server.log"), false);
    }

    @Override
    int leaderSeenBy(int id) throws IOException {
        return Integer.parseInt(ask(nodes.get(id), "leader", ""));
    }

    @Override
    boolean tryRound(int id, String name) throws IOException {
        return confirms(nodes.get(id), "update", "");
    }

    @Override
    void verifyStep() throws Exception {
        assertThat(server.process().isAlive()).as(server::logTail).isTrue();
        for (String name : services.keySet()) {
            awaitFurtherLine(turns, name + " end");
            assertThat(confirms(services.get(name), "kept", ""))
                    .as("the %s has its lock", name)
                    .isTrue();
            assertThat(ask(nodes.get(1), "free", name)).isEqualTo("false");
        }
        awaitFurtherLine(updates, OBSERVER);
        assertNoUpdateIsLost();
    }

    private void awaitFurtherLine(Path file, String text) throws Exception {
        int before = Files.readString(file).length();
        await("\"" + text + "\" in " + file, () -> Files.readString(file).indexOf(text, before) >= 0);
    }

    private void assertNoUpdateIsLost() throws Exception {
        List<ChildJvm> replicas = new ArrayList<>(nodes.values());
        replicas.add(services.get(OBSERVER));
        for (ChildJvm replica : replicas) {
            await("a read of the record", () -> {
                String answer = ask(replica, "audit", "");
                assertThat(answer).isIn("complete", EmbeddedNode.RETRY);
                return answer.equals("complete");
            });
        }
    }

    @Override
    void assertEqualState() throws Exception {
        tellAll("stop-load");
        EqualState.assertOn(IDS.size() + 1, id -> {
            Path file = Files.createTempDirectory(directory, "backup").resolve("backup");
            return confirms(nodes.getOrDefault(id, services.get(OBSERVER)), "backup", file.toString())
                    ? Optional.of(Files.readAllBytes(file))
                    : Optional.empty();
        });
        tellAll("start-load");
    }

    private void tellAll(String command) throws IOException {
        for (ChildJvm process : nodes.values()) {
            tell(process, command);
        }
        for (ChildJvm process : services.values()) {
            tell(process, command);
        }
    }

    private static void tell(ChildJvm process, String command) throws IOException {
        assertThat(confirms(process, command, "")).as(process::logTail).isTrue();
    }

    private static boolean confirms(ChildJvm process, String command, String argument) throws IOException {
        return Boolean.parseBoolean(ask(process, command, argument));
    }

    private String peers() {
        return IDS.stream().map(id -> id + "=" + address(id - 1)).collect(Collectors.joining(","));
    }

    private String address(int index) {
        return "127.0.0.1:" + ports.get(index);
    }
}
