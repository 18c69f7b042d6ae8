package io.zab.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.http.RawClient;
import io.zab.server.ChildJvm;
import io.zab.server.Main;
import io.zab.testkit.transport.FreePorts;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code zookeeper serve} in three processes. */
@Tag("long")
@Timeout(360)
class LeaderKillTest {
    @TempDir
    Path directory;

    private final List<ChildJvm> servers = new ArrayList<>();
    private List<Integer> ports;

    @AfterEach
    void killServers() throws InterruptedException {
        for (ChildJvm server : servers) {
            server.kill();
            server.awaitExit();
        }
    }

    @Test
    void lockAndLatchSurviveTheLeadersDeathWithoutASuspension() throws Exception {
        ports = FreePorts.ports(6);
        for (int index = 0; index < 3; index++) {
            servers.add(start(index));
        }
        for (ChildJvm server : servers) {
            RawClient.await("the start of a server", () -> server.logTail().contains("serves requests"));
        }
        RawClient.await("a leader and two followers", () -> inMode("follower").size() == 2);
        List<Integer> survivors = inMode("follower");
        List<ConnectionState> interruptions = new CopyOnWriteArrayList<>();
        try (CuratorFramework owner = Clients.connect(ports.get(survivors.get(0)));
                CuratorFramework rival = Clients.connect(ports.get(survivors.get(1)));
                LeaderLatch waiting = new LeaderLatch(rival, "/latch", "rival")) {
            for (CuratorFramework client : List.of(owner, rival)) {
                client.getConnectionStateListenable().addListener((_, state) -> {
                    if (state != ConnectionState.CONNECTED) {
                        interruptions.add(state);
                    }
                });
            }
            InterProcessMutex held = new InterProcessMutex(owner, "/lock");
            InterProcessMutex wanted = new InterProcessMutex(rival, "/lock");
            assertThat(held.acquire(120, TimeUnit.SECONDS)).isTrue();
            try (LeaderLatch leading = new LeaderLatch(owner, "/latch", "owner")) {
                leading.start();
                assertThat(leading.await(120, TimeUnit.SECONDS)).isTrue();
                waiting.start();
                RawClient.await("the rival's place in the latch", () -> waiting.getOurPath() != null);

                assertThat(inMode("follower"))
                        .as("the followers before the kill")
                        .isEqualTo(survivors);
                ChildJvm leader = servers.get(inMode("leader").get(0));
                leader.kill();
                leader.awaitExit();

                // The attempt writes a node, so it needs the new leader.
                assertThat(wanted.acquire(0, TimeUnit.SECONDS)).isFalse();
                assertThat(inMode("leader")).hasSize(1).isSubsetOf(survivors);
                assertThat(leading.hasLeadership()).isTrue();
                assertThat(waiting.hasLeadership()).isFalse();
                assertThat(waiting.getLeader().getId()).isEqualTo("owner");
            }
            held.release();

            assertThat(waiting.await(120, TimeUnit.SECONDS))
                    .as("the watch from before the kill fires")
                    .isTrue();
            assertThat(wanted.acquire(120, TimeUnit.SECONDS)).isTrue();
            assertThat(interruptions).isEmpty();
        }
    }

    private ChildJvm start(int index) throws IOException {
        Path data = Files.createDirectory(directory.resolve("server" + index));
        Files.writeString(data.resolve("myid"), index + "\n");
        List<String> lines =
                new ArrayList<>(List.of("dataDir=" + data.toString().replace('\\', '/')));
        // With the default timeouts, a stall of one second could move the leader to a client's server before the kill.
        lines.add("syncLimit=5");
        for (int id = 0; id < 3; id++) {
            lines.add("server." + id + "=127.0.0.1:" + ports.get(3 + id) + ":3888;127.0.0.1:" + ports.get(id));
        }
        Path zooCfg = Files.write(data.resolve("zoo.cfg"), lines);
        return new ChildJvm(
                System.getProperty("java.class.path"),
                Main.class.getName(),
                List.of("zookeeper", "serve", zooCfg.toString(), "--until-stdin-closes"),
                data.resolve("log"),
                false);
    }

    private List<Integer> inMode(String mode) {
        return IntStream.range(0, 3)
                .filter(index ->
                        servers.get(index).process().isAlive() && srvr(index).contains("Mode: " + mode))
                .boxed()
                .toList();
    }

    private String srvr(int index) {
        try (Socket socket = new Socket("127.0.0.1", ports.get(index))) {
            socket.setSoTimeout((int) ChildJvm.DEADLINE.toMillis());
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
