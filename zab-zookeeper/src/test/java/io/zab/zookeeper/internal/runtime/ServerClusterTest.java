package io.zab.zookeeper.internal.runtime;

import static io.zab.zookeeper.internal.connection.ClientFrames.EPHEMERAL;
import static io.zab.zookeeper.internal.connection.ClientFrames.create;
import static io.zab.zookeeper.internal.connection.ClientFrames.get;
import static io.zab.zookeeper.internal.connection.ClientFrames.hello;
import static io.zab.zookeeper.internal.connection.ClientFrames.helloAgain;
import static io.zab.zookeeper.internal.connection.ClientFrames.set;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Timeouts;
import io.zab.ZabNodeBuilder;
import io.zab.recipes.Coordination;
import io.zab.testkit.cluster.TestCluster;
import io.zab.zookeeper.ZkServer;
import io.zab.zookeeper.ZkServerBuilder;
import io.zab.zookeeper.ZkStatus;
import io.zab.zookeeper.internal.connection.ClientFrames.Welcome;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests sessions on three voters that also run the recipes. */
@Tag("long")
@Timeout(180)
class ServerClusterTest {
    private record Mounts(ZkServer zk, Coordination recipes, ProbeMachine probe) {}

    private TestCluster<Mounts> cluster;

    private void start(Consumer<ZabNodeBuilder> settings, Set<Integer> withoutPort) {
        cluster = TestCluster.start(3, (id, builder) -> {
            ZkServerBuilder server = ZkServer.builder()
                    .sessionTimeouts(Duration.ofSeconds(1), Duration.ofSeconds(40))
                    .failOverWithinSessions(true)
                    .fourLetterWords(Set.of("srvr", "ruok"))
                    .reapInterval(Duration.ofMillis(100));
            if (!withoutPort.contains(id)) {
                server.bind(SingleNode.HOST, 0);
            }
            Mounts mounts = new Mounts(server.build(), Coordination.create(), new ProbeMachine());
            settings.accept(builder.dynamicMembership()
                    .mount(mounts.zk().mount())
                    .mount(mounts.recipes().mount())
                    .mount(mounts.probe().mount));
            return mounts;
        });
    }

    private void start() {
        start(_ -> {}, Set.of());
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private InetSocketAddress address(int id) {
        return cluster.get(id).zk().address().orElseThrow();
    }

    private ZkStatus status(int id) {
        return cluster.get(id).zk().status();
    }

    private int addObserver() {
        int observer = cluster.addObserver();
        cluster.awaitReady(observer);
        return observer;
    }

    @Test
    void sessionMovesToAnObserverAndSurvivesARestartOfAllNodes() throws Exception {
        start();
        int observer = addObserver();
        Welcome session;
        try (RawClient first = new RawClient(address(1));
                RawClient second = new RawClient(address(observer))) {
            session = first.open();
            first.call(create(1, "/a", EPHEMERAL));

            assertThat(second.shake(helloAgain(session, RawClient.SESSION_MILLIS)))
                    .isEqualTo(session);
            assertThat(first.awaitClosed()).isZero();
            assertThat(second.call(set(1, "/a", "moved")).error()).isZero();
        }

        cluster.ids().forEach(cluster::kill);
        cluster.ids().forEach(cluster::start);
        cluster.ids().forEach(cluster::awaitReady);

        try (RawClient third = new RawClient(address(2))) {
            assertThat(third.shake(helloAgain(session, RawClient.SESSION_MILLIS)))
                    .isEqualTo(session);
            assertThat(third.call(get(1, "/a", false)).text()).isEqualTo("moved");
        }
    }

    @Test
    void readsAndStatusShowTheAppliedWritesOfOtherNodes() throws Exception {
        start();
        try (RawClient writer = RawClient.connect(address(1));
                RawClient reader = RawClient.connect(address(2))) {
            for (int i = 1; i <= 20; i++) {
                writer.call(create(i, "/read" + i, EPHEMERAL));
                cluster.node(2).readBarrier().get();
                assertThat(reader.call(get(i, "/read" + i, false)).error()).isZero();

                long zxid = writer.call(set(i, "/read" + i, "changed")).zxid();
                cluster.node(2).readBarrier().get();
                assertThat(status(2).zxid()).isGreaterThanOrEqualTo(zxid);
            }
        }
    }

    @Test
    void killedLeaderDisconnectsNoClientOfAFollowerOrAnObserver() throws Exception {
        start();
        int leader = cluster.awaitLeader();
        int follower = cluster.others(leader).get(0);
        int observer = addObserver();
        assertThat(RawClient.ask(address(leader), "srvr")).contains("Mode: leader");
        assertThat(RawClient.ask(address(follower), "srvr")).contains("Mode: follower");
        assertThat(RawClient.ask(address(observer), "srvr")).contains("Mode: observer");
        try (RealClient writer = new RealClient(address(follower));
                RealClient watcher = new RealClient(address(observer))) {
            writer.create("/a", CreateMode.EPHEMERAL);
            watcher.zk.exists("/b", true);
            BlockingQueue<Integer> versions = new LinkedBlockingQueue<>();

            for (int i = 0; i < 200; i++) {
                if (i == 100) {
                    cluster.kill(leader);
                }
                writer.zk.setData("/a", null, i, (rc, _, _, _) -> versions.add(rc), 0);
            }
            writer.create("/b", CreateMode.PERSISTENT);

            for (int i = 0; i < 200; i++) {
                assertThat(versions.poll(30, SECONDS)).isZero();
            }
            assertThat(watcher.next().getType()).isEqualTo(EventType.NodeCreated);
            assertThat(watcher.zk.exists("/a", false).getVersion()).isEqualTo(200);
            assertThat(writer.events).isEmpty();
            assertThat(cluster.get(follower).recipes().counter("c").addAndGet(1).get())
                    .isEqualTo(1);
        }
    }

    @Test
    void clientOfANodeThatInstallsASnapshotReconnectsAndGetsTheEventThatItMissed() throws Exception {
        start(builder -> builder.snapshotEvery(10, 1 << 20).segmentBytes(64 << 10), Set.of());
        int leader = cluster.awaitLeader();
        int behind = cluster.others(leader).get(0);
        try (RawClient writer = RawClient.connect(address(leader));
                RealClient watcher = new RealClient(address(behind))) {
            watcher.create("/missed", CreateMode.EPHEMERAL);
            watcher.zk.exists("/missed", true);
            watcher.zk.exists("/later", true);
            int restores = cluster.get(behind).probe().restores.get();

            cluster.isolate(behind);
            cluster.await("the node to lose its leader", () -> !status(behind).serving());
            for (int i = 0; i < 100; i++) {
                writer.call(set(i, "/missed", "x".repeat(20_000)));
            }
            cluster.heal();

            assertThat(watcher.next().getState()).isEqualTo(KeeperState.Disconnected);
            assertThat(watcher.next().getState()).isEqualTo(KeeperState.SyncConnected);
            assertThat(watcher.next().getType()).isEqualTo(EventType.NodeDataChanged);
            assertThat(cluster.get(behind).probe().restores).hasValueGreaterThan(restores);
            writer.call(create(1, "/later", 0));
            assertThat(watcher.next().getType()).isEqualTo(EventType.NodeCreated);
        }
    }

    @Test
    void leaderWithoutAPortReapsNodesAndExpiresTheSessionsOfAKilledNode() throws Exception {
        start(_ -> {}, Set.of(1, 2));
        cluster.stop(3);
        cluster.awaitLeader();
        cluster.start(3);
        cluster.awaitReady(3);
        int leader = cluster.awaitLeader();
        assertThat(cluster.get(leader).zk().address()).isEmpty();
        try (RealClient client = new RealClient(address(3))) {
            client.create("/unused", CreateMode.CONTAINER);
            client.create("/container", CreateMode.CONTAINER);
            client.zk.create("/container/ttl", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, null, 1);

            cluster.await("the container to go", () -> client.zk.exists("/container", false) == null);
            assertThat(client.zk.exists("/unused", false)).isNotNull();
        }
        try (RawClient client = new RawClient(address(3))) {
            client.shake(hello(4000));
            assertThat(client.call(create(1, "/a", EPHEMERAL)).error()).isZero();
            cluster.kill(3);
        }

        cluster.await("the session to expire", () -> status(leader).sessions() == 0);
        assertThat(status(leader).ephemeralNodes()).isZero();
    }

    @Test
    void nodeWithoutAQuorumSendsItsClientsAwayAndKeepsTheirSessions() throws Exception {
        start();
        int leader = cluster.awaitLeader();
        int alone = cluster.others(leader).get(0);
        try (RawClient client = new RawClient(address(alone))) {
            Welcome session = client.shake(hello(10_000));

            cluster.isolate(alone);
            client.send(create(1, "/a", 0));

            assertThat(client.awaitClosed()).isZero();
            try (RawClient moved = new RawClient(address(leader))) {
                assertThat(moved.shake(helloAgain(session, 10_000))).isEqualTo(session);
            }
        }
        assertThat(RawClient.ask(address(alone), "srvr")).contains("not currently serving");
        try (RawClient late = new RawClient(address(alone))) {
            late.send(hello(RawClient.SESSION_MILLIS));
            assertThat(late.awaitClosed()).isZero();
        }
    }

    @Test
    void silentLeaderIsReplacedWithinASessionDespiteALongFollowerTimeout() throws Exception {
        Duration hour = Duration.ofHours(1);
        start(node -> node.timeouts(new Timeouts(Duration.ofMillis(100), hour, hour)), Set.of());
        cluster.ids().forEach(cluster::awaitReady);
        int leader = cluster.awaitLeader();
        try (RawClient client = new RawClient(address(leader % 3 + 1))) {
            client.shake(hello(12_000));
            assertThat(cluster.get(leader).zk().report("mntr").orElseThrow())
                    .containsEntry("peer_state", "leading - broadcast")
                    .containsEntry("learners", 2L);

            cluster.isolate(leader);

            assertThat(client.call(create(1, "/a", EPHEMERAL)).error()).isZero();
        }
    }

    @Test
    void ruokPassesWithoutAQuorum() throws Exception {
        start();
        cluster.kill(2);
        cluster.kill(3);
        cluster.await(() -> !status(1).serving());

        assertThat(cluster.get(1).zk().report("ruok").orElseThrow()).doesNotContainKey("error");
        assertThat(RawClient.ask(address(1), "ruok")).isEqualTo("imok");
    }

    @Test
    void followerIsNotSyncedOnceItIsSilentForTheFollowerTimeout() {
        Duration timeout = Duration.ofSeconds(2);
        start(
                builder -> builder.timeouts(new Timeouts(Duration.ofMillis(100), timeout, timeout.minusMillis(100))),
                Set.of());
        int leader = cluster.awaitLeader();
        cluster.awaitConverged();
        cluster.pause(cluster.others(leader).get(0));
        cluster.await(() -> cluster.node(leader).status().peers().stream()
                .anyMatch(
                        peer -> peer.lastContact() == null || peer.lastContact().compareTo(timeout) > 0));

        assertThat(cluster.get(leader).zk().report("mntr").orElseThrow())
                .doesNotContainEntry("synced_followers", 2L)
                .doesNotContainEntry("learners", 2L);
    }
}
