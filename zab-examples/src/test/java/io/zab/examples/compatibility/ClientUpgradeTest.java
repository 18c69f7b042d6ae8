package io.zab.examples.compatibility;

import static io.zab.server.ChildJvm.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.tools.machine.FreePorts;
import io.zab.server.ChildJvm;
import io.zab.server.cli.CommandRun;
import io.zab.server.client.NodeClient;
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
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Upgrades three servers while a current client, and a client and an observer of their release, stay connected. So each
 * works with old servers, with a mixed cluster, and with current servers. Each keeps one lock throughout, and contends for
 * another during every restart. Then the observer is upgraded, and the recipes' new version becomes active.
 */
@Tag("long")
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs Bash")
class ClientUpgradeTest extends ProcessUpgrade {
    private static final String TOKEN = "0123456789abcdef-upgrade";

    private final NodeClient http = new NodeClient();
    private final Map<String, ChildJvm> clients = new TreeMap<>();
    private final List<String> mails = new ArrayList<>();
    private final List<String> watched = new ArrayList<>();
    private final Set<String> idsOfKeyedOffer = new HashSet<>();
    private List<Integer> ports;
    private Path runs;
    private Path turns;
    private int probes;

    @AfterEach
    void killClients() throws InterruptedException {
        for (ChildJvm client : clients.values()) {
            client.kill();
            client.awaitExit();
        }
    }

    @Test
    void clientsAndAnObserverKeepTheirRecipesWhileTheServersAreUpgraded() throws Exception {
        ports = FreePorts.find(3 * IDS.size());
        Files.writeString(directory.resolve("tokens"), TOKEN + " client ns=* app=*");
        runs = Files.createFile(directory.resolve("runs"));
        turns = Files.createFile(directory.resolve("turns"));
        start(BaselineRelease.exampleJar());
        String servers = IDS.stream().map(this::clientPort).collect(Collectors.joining(","));
        String[] client = {"zab.servers=" + servers, "zab.token=" + TOKEN};
        startService("old", release, client);
        startService("new", CURRENT, client);
        String[] observer = {"zab.cluster=example", "zab.peers=" + peers(), "zab.observer=true"};
        startService("observer", release, observer);

        upgrade();
        awaitForcedHoldLingers(false);

        clients.get("observer").stop();
        startService("observer", CURRENT, observer);
        roundOnEachNode();
        underLoad(() -> {
            await(
                    "the end of the upgrade",
                    () -> new CommandRun("finish-upgrade", "--server", "" + api(1)).status() == 0);
            awaitForcedHoldLingers(true);
        });
        roundOnEachNode();
        verifyStep();
        assertEqualState();

        EmbeddedUpgradeTest.assertNoOccurrenceStartedTwice(runs);
        assertNoTurnsOverlapped(turns);
    }

    /** A second forced release by the previous release frees the lock, until version 10 of the recipes is active. */
    private void awaitForcedHoldLingers(boolean upgraded) throws Exception {
        for (String client : clients.keySet()) {
            boolean expected = upgraded || client.equals("new");
            await(
                    "lingers=" + expected + " on the " + client + " service",
                    () -> ask(clients.get(client), "lingers", "probe-" + probes++)
                            .equals("" + expected));
        }
    }

    @Override
    void restart(int id, String classPath, boolean missWrites) throws Exception {
        underLoad(() -> super.restart(id, classPath, missWrites));
    }

    private interface Step {
        void run() throws Exception;
    }

    /** Runs a step while the services contend for a lock. Each must get turns before and after it. */
    private void underLoad(Step step) throws Exception {
        for (String client : clients.keySet()) {
            assertThat(confirms(client, "start-load", turns.toString())).isTrue();
        }
        awaitTurnOfEachService();
        step.run();
        awaitTurnOfEachService();
        for (String client : clients.keySet()) {
            assertThat(confirms(client, "stop-load", "")).isTrue();
        }
    }

    private void awaitTurnOfEachService() throws Exception {
        int before = Files.readString(turns).length();
        for (String client : clients.keySet()) {
            await(
                    "a turn of the " + client + " service",
                    () -> Files.readString(turns).indexOf(client + " end", before) >= 0);
        }
    }

    private void startService(String name, String classPath, String... settings) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                runs.toString(),
                "name=" + name,
                "zab.tls.enabled=false",
                "zab.recipes.lease=" + DEADLINE,
                "zab.propose-timeout=" + DEADLINE,
                "zab.startup-timeout=" + DEADLINE));
        arguments.addAll(List.of(settings));
        Path log = directory.resolve(name + ".log");
        clients.put(name, new ChildJvm(classPath, EmbeddedNode.class.getName(), arguments, log, true));
    }

    private String peers() {
        return IDS.stream().map(id -> id + "=127.0.0.1:" + ports.get(id - 1)).collect(Collectors.joining(","));
    }

    @Override
    ChildJvm launch(int id, String classPath) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("node", "--id", "" + id, "--peers", peers()));
        arguments.addAll(List.of("--data", "" + dataDir(id), "--http", api(id).getAuthority()));
        arguments.addAll(List.of("--client-port", clientPort(id), "--client-plaintext", "--until-stdin-closes"));
        arguments.addAll(List.of("--client-tokens", "" + directory.resolve("tokens")));
        return new ChildJvm(classPath, "io.zab.examples.Main", arguments, home(id).resolve("log"), false);
    }

    @Override
    int leaderSeenBy(int id) throws InterruptedException {
        return leaderSeenAt(http, api(id));
    }

    /** Sets a quota through the server, and lets each service use the recipes. */
    @Override
    boolean tryRound(int id, String name) throws Exception {
        for (String client : clients.keySet()) {
            String mail = name + "-" + client;
            String answer = ask(clients.get(client), "round", mail);
            if (answer.equals(EmbeddedNode.RETRY)) {
                return false;
            }
            mails.addAll(List.of(mail, mail + "-timed"));
            idsOfKeyedOffer.add(answer);
        }
        return new CommandRun("quota", "shop", 10 + id + "MB", "--server", "" + api(id)).status() == 0;
    }

    @Override
    void verifyStep() throws Exception {
        assertThat(idsOfKeyedOffer).hasSize(1);
        for (String mail : mails) {
            await("the delivery of " + mail, () -> confirms("old", "sent", mail));
        }
        await("an owner for each item", () -> confirms("new", "owned", ""));
        await(
                "a purge",
                () -> new CommandRun("queue", "purge", "failing", "--yes", "--server", "" + api(1)).status() == 0);
        for (String client : clients.keySet()) {
            String other = client.equals("old") ? "new" : "old";
            assertThat(ask(clients.get(other), "free", client)).isEqualTo("false");

            // A restarted service gets the watched keys in their order.
            String step = "" + (100 + watched.size());
            watched.add("steps/" + step);
            await("a write of the " + other + " client", () -> confirms(other, "publish", step));
            String expected = "holds true, setting " + step + ", watched " + watched;
            await(expected, () -> ask(clients.get(client), "subscriptions", "").equals(expected));

            await("a job on the " + client + " client", () -> confirms(client, "own-job", "job-" + step));
        }
        long before = Files.size(runs);
        await("a further run of the shared job", () -> Files.size(runs) > before);
    }

    @Override
    void assertEqualState() throws Exception {
        await("the job's pause", () -> confirms("old", "pause", ""));
        EqualState.assertOn(IDS.size(), id -> EqualState.backup(http, api(id)));
        await("the end of the job's pause", () -> confirms("new", "resume", ""));
    }

    private boolean confirms(String client, String command, String argument) throws IOException {
        return Boolean.parseBoolean(ask(clients.get(client), command, argument));
    }

    private String clientPort(int id) {
        return "127.0.0.1:" + ports.get(2 + id);
    }

    private URI api(int id) {
        return URI.create("http://127.0.0.1:" + ports.get(5 + id));
    }
}
