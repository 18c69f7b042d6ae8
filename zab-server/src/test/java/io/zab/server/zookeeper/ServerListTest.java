package io.zab.server.zookeeper;

import static io.zab.http.internal.http.RawClient.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.testkit.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests edits of {@code server.N} from and to a single server. */
@Tag("long")
@Timeout(120)
class ServerListTest {
    private static final Duration WAIT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private final List<ZookeeperNode> nodes = new ArrayList<>();
    private List<Integer> ports;

    @BeforeEach
    void growFromStandaloneToTwoServers() throws Exception {
        ports = FreePorts.ports(2);
        try (ZookeeperNode alone = start(1, 1, true)) {
            alone.server().awaitReady(WAIT);
        }
        ZookeeperNode second = start(2, 2, true);
        try (ZookeeperNode first = start(1, 2, true)) {
            second.server().awaitReady(WAIT);
            await("the voters change", () -> hasVoters(first, 2) && hasVoters(second, 2));
            try (var client =
                    Clients.connect(first.server().address().orElseThrow().getPort())) {
                client.create().forPath("/a");
            }
        }
    }

    @AfterEach
    void stop() {
        nodes.forEach(ZookeeperNode::close);
    }

    private ZookeeperNode start(int id, int servers, boolean standaloneEnabled) throws IOException {
        Path data = Files.createDirectories(directory.resolve("s" + id));
        Files.writeString(data.resolve("myid"), id + "\n");
        Properties zooCfg = new Properties();
        zooCfg.putAll(Map.of("dataDir", data, "clientPort", "0", "clientPortAddress", "127.0.0.1"));
        zooCfg.put("standaloneEnabled", String.valueOf(standaloneEnabled));
        for (int i = 0; i < servers; i++) {
            zooCfg.put("server." + (i + 1), "127.0.0.1:" + ports.get(i) + ":3888");
        }
        ZookeeperNode node = ZookeeperNode.start(ZooConfig.of(zooCfg, new Properties()));
        nodes.add(node);
        return node;
    }

    private static boolean hasVoters(ZookeeperNode server, int count) {
        var members = server.node().admin().members();
        return members.voters().size() == count && members.pendingVoters().isEmpty();
    }

    @Test
    void refusalOfAStandaloneStartNamesTheSettingThatShrinksToOne() throws Exception {
        assertThatThrownBy(() -> start(1, 1, true)).hasMessageContainingAll("[1, 2]", "standaloneEnabled=false");

        ZookeeperNode last = start(1, 1, false);
        last.server().awaitReady(WAIT);
        await("the voters change", () -> hasVoters(last, 1));
    }

    @Test
    void readinessProbesReportWhyTheListCannotBeFollowed() throws Exception {
        stop();
        ZookeeperNode last = start(1, 1, false);
        await("readiness fails", () -> last.node().health().ready().reason().contains("no majority without"));

        int port = last.server().address().orElseThrow().getPort();
        assertThat(FourLetterWordMain.send4LetterWord("127.0.0.1", port, "srvr"))
                .contains("not currently serving requests\nReason: ", "no majority without [2]");
        assertThat(last.server().report("ruok").orElseThrow()).doesNotContainKey("error");
    }
}
