package io.zab.examples.compatibility;

import static io.zab.server.ChildJvm.DEADLINE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.CREATOR_ALL_ACL;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.apache.zookeeper.ZooDefs.Ids.READ_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.examples.tools.machine.FreePorts;
import io.zab.server.ChildJvm;
import io.zab.server.client.NodeClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Upgrades {@code zookeeper serve} while one session stays with each node, and a further one moves between them. */
@Tag("long")
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs Bash")
class ZookeeperUpgradeTest extends ProcessUpgrade {
    private static final int SESSION_MILLIS = 120_000;
    private static final int STEPS = 5;

    /** A client, and the paths that its one-time watches and its persistent watch have reported. */
    private record Session(ZooKeeper client, List<String> oneTime, List<String> persistent) {}

    private interface Calls {
        void run() throws Exception;
    }

    private final NodeClient http = new NodeClient();
    private final List<Session> sessions = new ArrayList<>();
    private final List<String> acknowledged = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();
    private List<String> linkSettings = List.of();
    private List<Integer> ports;

    @AfterEach
    void closeClients() throws InterruptedException {
        for (Session session : sessions) {
            session.client().close();
        }
    }

    @Test
    void upgradeFromTheBaselineKeepsEphemeralNodesAndWatches() throws Exception {
        startWithSessions(BaselineRelease.exampleJar());
        await("version 2 of the mount on the old nodes", this::chargesASharedAclOnce);
        upgradeAndVerify();
    }

    @Test
    void serverWithQuorumTlsIsUpgradedAndRolledBackWithItsConfigurationUnchanged() throws Exception {
        String store = directory.resolve("quorum.p12").toString();
        ProcessBuilder keytool = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-keystore", store);
        String options = "-genkeypair -storepass secret -keyalg EC -dname CN=zookeeper -ext san=ip:127.0.0.1";
        keytool.command().addAll(List.of(options.split(" ")));
        assertThat(keytool.start().waitFor()).isZero();
        linkSettings = List.of(
                "sslQuorum=true",
                "ssl.quorum.keyStore.location=" + store,
                "ssl.quorum.keyStore.password=secret",
                "ssl.quorum.trustStore.location=" + store,
                "ssl.quorum.trustStore.password=secret");
        startWithSessions(BaselineRelease.exampleJar());

        restart(1, CURRENT, false);
        roundOnEachNode();
        restart(1, release, false);
        for (int id : IDS) {
            restart(id, CURRENT, false);
            roundOnEachNode();
        }

        assertEqualState();
    }

    private void startWithSessions(Path releaseJar) throws Exception {
        ports = FreePorts.find(3 * IDS.size());
        start(releaseJar);
        for (int id : IDS) {
            open(address(id));
        }
        open(IDS.stream().map(this::address).collect(Collectors.joining(",")));
    }

    private void upgradeAndVerify() throws Exception {
        upgrade();

        assertThat(steps).hasSize(STEPS);
        await("version 2 of the mount", this::chargesASharedAclOnce);
        for (Session session : sessions) {
            retry(() -> assertThat(session.client().getEphemerals()).contains(member(session.client())));
        }
        assertEqualState();
        ZooKeeper leaving = sessions.remove(IDS.size()).client();
        leaving.close();
        await("the end of the closed session's node", () -> client(1).exists(member(leaving), false) == null);
    }

    /** The ACL is that of {@code /zookeeper/config}, so it costs nothing once it is shared. */
    private boolean chargesASharedAclOnce() throws Exception {
        List<String> sizes = new ArrayList<>();
        for (List<ACL> acl : List.of(OPEN_ACL_UNSAFE, READ_ACL_UNSAFE)) {
            client(1).create("/probe", null, acl, CreateMode.PERSISTENT);
            FourLetterWordMain.send4LetterWord("127.0.0.1", ports.get(0), "mntr")
                    .lines()
                    .filter(line -> line.startsWith("zk_tree_bytes"))
                    .forEach(sizes::add);
            client(1).delete("/probe", -1);
        }
        return sizes.get(0).equals(sizes.get(1));
    }

    private void open(String servers) throws Exception {
        ZooKeeper client = new ZooKeeper(servers, SESSION_MILLIS, _ -> {});
        Session session = new Session(client, new CopyOnWriteArrayList<>(), new CopyOnWriteArrayList<>());
        sessions.add(session);
        client.addAuthInfo("digest", "alice:secret".getBytes(UTF_8));
        Watcher oneTime = recordingTo(session.oneTime());
        Watcher persistent = recordingTo(session.persistent());
        retry(() -> {
            ensure(client, "/steps", CreateMode.PERSISTENT);
            ensure(client, "/signal", CreateMode.PERSISTENT);
            ensure(client, member(client), CreateMode.EPHEMERAL);
            client.addWatch("/signal", persistent, AddWatchMode.PERSISTENT_RECURSIVE);
            for (int step = 0; step < STEPS; step++) {
                client.exists("/steps/" + step, oneTime);
            }
        });
    }

    @Override
    ChildJvm launch(int id, String classPath) throws IOException {
        Files.writeString(home(id).resolve("myid"), "" + id);
        List<String> lines = new ArrayList<>(
                List.of("dataDir=" + home(id), "maxSessionTimeout=" + SESSION_MILLIS, "4lw.commands.whitelist=mntr"));
        IDS.forEach(
                each -> lines.add("server." + each + "=127.0.0.1:" + ports.get(2 + each) + ":3888;" + address(each)));
        lines.addAll(linkSettings);
        Path zooCfg = Files.write(home(id).resolve("zoo.cfg"), lines);
        List<String> arguments = List.of(
                "zookeeper", "serve", zooCfg.toString(), "--http", api(id).getAuthority(), "--until-stdin-closes");
        return new ChildJvm(classPath, "io.zab.server.Main", arguments, home(id).resolve("log"), false);
    }

    @Override
    int leaderSeenBy(int id) throws InterruptedException {
        return leaderSeenAt(http, api(id));
    }

    @Override
    boolean tryRound(int id, String name) throws Exception {
        ZooKeeper client = client(id);
        String path = "/" + name;
        return attempt(() -> {
            acknowledged.add(client.create(path, name.getBytes(UTF_8), CREATOR_ALL_ACL, CreateMode.PERSISTENT));
            for (CreateMode mode : CreateMode.values()) {
                long ttl = mode.isTTL() ? 3_600_000 : -1;
                acknowledged.add(client.create(path + "/" + mode, null, OPEN_ACL_UNSAFE, mode, new Stat(), ttl));
            }
            Op create = Op.create(path + "/deleted", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            client.multi(List.of(Op.check(path, 0), create, Op.setData(path, new byte[1], 0)));
            client.delete(path + "/deleted", 0);
            // Both versions must also agree on the writes that fail.
            assertThatThrownBy(() -> client.multi(List.of(create, Op.check(path, 0))))
                    .isInstanceOfAny(
                            KeeperException.BadVersionException.class, KeeperException.ConnectionLossException.class);
            client.setACL(path, READ_ACL_UNSAFE, 0);
            assertThatThrownBy(() -> client.setData(path, null, -1))
                    .isInstanceOfAny(
                            KeeperException.NoAuthException.class, KeeperException.ConnectionLossException.class);
            try (ZooKeeper visitor = new ZooKeeper(address(id), SESSION_MILLIS, _ -> {})) {
                visitor.create(path + "-visitor", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            }
        });
    }

    @Override
    void verifyStep() throws Exception {
        String step = "/steps/" + steps.size();
        steps.add(step);
        retry(() -> ensure(client(1), step, CreateMode.PERSISTENT));
        for (Session session : sessions) {
            ZooKeeper client = session.client();
            // A persistent watch misses the changes during a disconnection, so the write is repeated.
            int before = session.persistent().size();
            await(
                    "the persistent watch",
                    () -> attempt(() -> client.setData("/signal", null, -1))
                            && session.persistent().size() > before);
            await("the watch of " + step, () -> session.oneTime().equals(steps));
            retry(() -> {
                assertThat(client.getEphemerals()).contains(member(client));
                for (String path : acknowledged) {
                    assertThat(client.exists(path, false)).as(path).isNotNull();
                }
            });
        }
    }

    @Override
    void assertEqualState() throws Exception {
        EqualState.assertOn(IDS.size(), id -> EqualState.backup(http, api(id)));
        List<Integer> upgraded = new ArrayList<>();
        for (int id : IDS) {
            if (http.get(api(id), "/status", DEADLINE).json().containsKey("replicas")) {
                upgraded.add(id);
            }
        }
        if (!upgraded.isEmpty()) {
            await("a comparison of nodes " + upgraded, () -> {
                var answer = http.send(
                        api(upgraded.get(0)), "POST", "/replicas/compare?timeout=60000", new byte[0], DEADLINE);
                if (answer.status() != 200) {
                    return false;
                }
                assertThat(answer.objects("differences")).isEmpty();
                return ((List<?>) answer.json().get("unchecked")).size() == IDS.size() - upgraded.size();
            });
        }
    }

    private static Watcher recordingTo(List<String> paths) {
        return event -> {
            if (event.getPath() != null) {
                paths.add(event.getPath());
            }
        };
    }

    private static void ensure(ZooKeeper client, String path, CreateMode mode) throws Exception {
        try {
            client.create(path, null, OPEN_ACL_UNSAFE, mode);
        } catch (KeeperException.NodeExistsException _) {
            // Another client or an earlier attempt has created it.
        }
    }

    private void retry(Calls calls) throws Exception {
        await("a connection", () -> attempt(calls));
    }

    /** Returns false if the connection was lost. An expired session fails the test. */
    private static boolean attempt(Calls calls) throws Exception {
        try {
            calls.run();
            return true;
        } catch (KeeperException.ConnectionLossException _) {
            return false;
        }
    }

    private static String member(ZooKeeper client) {
        return "/member-" + client.getSessionId();
    }

    private ZooKeeper client(int id) {
        return sessions.get(id - 1).client();
    }

    private String address(int id) {
        return "127.0.0.1:" + ports.get(id - 1);
    }

    private URI api(int id) {
        return URI.create("http://127.0.0.1:" + ports.get(5 + id));
    }
}
