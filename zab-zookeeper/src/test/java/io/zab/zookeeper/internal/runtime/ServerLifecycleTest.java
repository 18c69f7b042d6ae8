package io.zab.zookeeper.internal.runtime;

import static io.zab.zookeeper.internal.connection.ClientFrames.EPHEMERAL;
import static io.zab.zookeeper.internal.connection.ClientFrames.create;
import static io.zab.zookeeper.internal.connection.ClientFrames.get;
import static io.zab.zookeeper.internal.connection.ClientFrames.helloAgain;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.StartException;
import io.zab.Storage;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.testkit.cluster.TestCluster;
import io.zab.zookeeper.ZkServer;
import io.zab.zookeeper.ZkStatus;
import io.zab.zookeeper.internal.connection.ClientFrames.Welcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the server starts and ends with its node. */
@Tag("integration")
@Timeout(120)
class ServerLifecycleTest {
    private static ZabNodeBuilder node(String cluster) {
        return SingleNode.builder(cluster, Storage.inMemory());
    }

    private static void assertThreadsEnd(String cluster) throws InterruptedException {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("zab-" + cluster + "-")) {
                thread.join(SingleNode.WAIT.toMillis());
                assertThat(thread.isAlive()).as(thread.getName()).isFalse();
            }
        }
    }

    private static void assertPortIsFree(InetSocketAddress address) throws IOException {
        try (ServerSocket socket = new ServerSocket(address.getPort(), 1, address.getAddress())) {
            assertThat(socket.isBound()).isTrue();
        }
    }

    @Test
    void portInUseFailsTheStartAndLeavesNoThreadOrPort() throws Exception {
        SSLContext context = SSLContext.getDefault();
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName(SingleNode.HOST))) {
            ZkServer server = ZkServer.builder()
                    .bind(SingleNode.HOST, 0)
                    .bindSecure(SingleNode.HOST, taken.getLocalPort(), () -> context)
                    .build();

            assertThatThrownBy(() -> node("taken").mount(server.mount()).start())
                    .isInstanceOf(StartException.class)
                    .hasMessageContainingAll("127.0.0.1:" + taken.getLocalPort(), "choose another address");

            assertPortIsFree(server.address().orElseThrow());
            assertThreadsEnd("taken");
        }
    }

    @Test
    void closeOnAnInterruptedThreadFreesThePortAndKeepsTheInterrupt() throws Exception {
        SingleNode single = SingleNode.start(node("interrupted"), _ -> {});
        try (RawClient client = RawClient.connect(single.address())) {
            Thread.currentThread().interrupt();
            int connections = single.server().status().connections();
            single.close();

            assertThat(Thread.interrupted()).isTrue();
            assertThat(connections).isEqualTo(1);
            assertPortIsFree(single.address());
            assertThat(client.awaitClosed()).isZero();
            assertThreadsEnd("interrupted");
        }
    }

    /** Netty 4.2 leaves its channels open if the shutdown begins while its thread runs a task. */
    @Test
    void closeWhileTheServerIsBusyFreesThePort() throws Exception {
        for (int i = 0; i < 10; i++) {
            SingleNode single = SingleNode.start(_ -> {});
            try (RawClient client = RawClient.connect(single.address())) {
                assertThat(single.server().connections()).hasSize(1);
                single.close();

                assertPortIsFree(single.address());
                assertThat(client.awaitClosed()).isZero();
            }
        }
    }

    @Test
    void closeFromTheServersOwnThreadEndsIt() throws Exception {
        SSLContext context = SSLContext.getDefault();
        AtomicReference<Runnable> onAccept = new AtomicReference<>(() -> {});
        SingleNode single = SingleNode.start(
                node("own"),
                settings -> settings.bindSecure(SingleNode.HOST, 0, () -> {
                    onAccept.get().run();
                    return context;
                }));
        onAccept.set(single::close);

        try (RawClient client = new RawClient(single.server().secureAddress().orElseThrow())) {
            client.awaitClosed();
        }

        assertThreadsEnd("own");
        assertPortIsFree(single.address());
    }

    @Test
    void closeFromTheApplyThreadEndsTheServer() throws Exception {
        ProbeMachine probe = new ProbeMachine();
        SingleNode single = SingleNode.start(node("apply").mount(probe.mount), _ -> {});

        var _ = probe.mount.readLocal(_ -> {
            single.close();
            return true;
        });

        assertThreadsEnd("apply");
        assertPortIsFree(single.address());
    }

    @Test
    void fatalErrorOfTheNodeClosesConnectionsAndThePort() throws Exception {
        ProbeMachine probe = new ProbeMachine();
        try (SingleNode single = SingleNode.start(node("fatal").mount(probe.mount), _ -> {});
                RawClient client = RawClient.connect(single.address())) {
            var _ = probe.mount.propose("this test stops the node");

            assertThat(client.awaitClosed()).isZero();
            assertThat(single.server().status().serving()).isFalse();
            assertThreadsEnd("fatal-1-zookeeper");
            assertPortIsFree(single.address());
        }
    }

    @Test
    void queriesWorkBeforeTheStartAndAfterTheEnd() throws Exception {
        ZkServer server = ZkServer.builder().bind(SingleNode.HOST, 0).build();
        assertThat(server.status().serving()).isFalse();
        assertThat(server.connections()).isEmpty();
        assertThat(server.address()).isEmpty();
        assertThatThrownBy(() -> server.awaitReady(Duration.ZERO)).hasMessageContaining("No node has been started");

        try (ZabNode node = node("queries").mount(server.mount()).start();
                RawClient client = RawClient.connect(server.address().orElseThrow())) {
            client.call(create(1, "/a", EPHEMERAL));
            assertThat(server.status().serving()).isTrue();
            node.close();
        }

        assertThat(server.status())
                .extracting(ZkStatus::serving, ZkStatus::nodes, ZkStatus::sessions, ZkStatus::connections)
                .containsExactly(false, 5, 1, 0);
        assertThat(server.connections()).isEmpty();
    }

    @Test
    void secondNodeWithTheSameServerIsRefusedAndTheFirstKeepsServing() throws Exception {
        try (SingleNode single = SingleNode.start(_ -> {});
                RawClient client = RawClient.connect(single.address())) {
            assertThatThrownBy(
                            () -> node("second").mount(single.server().mount()).start())
                    .hasMessageContaining("zookeeper");

            assertThat(client.call(create(1, "/a", 0)).error()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restoredSalvageKeepsTheTreeAndEndsItsSessions(boolean withoutCode, @TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        Welcome session;
        try (SingleNode single = SingleNode.start(SingleNode.builder("lost", Storage.directory(data)), _ -> {});
                RawClient client = new RawClient(single.address())) {
            session = client.open();
            client.call(create(1, "/a", EPHEMERAL));
            client.call(create(2, "/kept", 0));
        }
        ZkServer idle = ZkServer.builder().bind(SingleNode.HOST, 0).build();
        Path backup = directory.resolve("backup");

        if (withoutCode) {
            Backups.salvageUpTo(data, Backups.planSalvage(data), backup);
        } else {
            Backups.salvage(data, null, List.of(idle.mount()), backup);
        }

        assertThat(idle.address()).isEmpty();
        try (TestCluster<ZkServer> cluster = TestCluster.start(1, builder -> {
            ZkServer server = ZkServer.builder().bind(SingleNode.HOST, 0).build();
            builder.mount(server.mount());
            return server;
        })) {
            cluster.restore(backup);
            try (RawClient client = new RawClient(cluster.get(1).address().orElseThrow())) {
                assertThat(client.shake(helloAgain(session, 5000)).session()).isZero();
            }
            assertThat(cluster.get(1).status().ephemeralNodes()).isZero();
            try (RawClient client = new RawClient(cluster.get(1).address().orElseThrow())) {
                client.open();
                assertThat(client.call(get(1, "/kept", false)).text()).isEqualTo("initial");
            }
            cluster.assertStateSurvivesRestore();
        }
    }
}
