package io.zab.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.server.node.NodeRuntime;
import io.zab.server.zookeeper.monitor.MonitorPorts;
import io.zab.testkit.transport.FreePorts;
import io.zab.zookeeper.ZkServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the admin commands and the Prometheus port of a running node. */
@Tag("integration")
@Timeout(120)
class MonitorPortsTest {
    @TempDir
    Path directory;

    private static String get(InetSocketAddress at, String path, int status) throws IOException {
        HttpURLConnection call = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + at.getPort() + path).toURL().openConnection();
        call.setReadTimeout(60_000);
        assertThat(call.getResponseCode()).isEqualTo(status);
        try (var body = status == 200 ? call.getInputStream() : call.getErrorStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void ruokRouteReportsAMissingQuorumButTheJavaReportPasses() throws Exception {
        Files.writeString(directory.resolve("myid"), "1");
        Properties keys = new Properties();
        keys.putAll(Map.of("dataDir", directory.toString(), "clientPort", "0", "clientPortAddress", "127.0.0.1"));
        List<Integer> peers = FreePorts.ports(2);
        keys.put("server.1", "127.0.0.1:" + peers.get(0) + ":3888");
        keys.put("server.2", "127.0.0.1:" + peers.get(1) + ":3888");
        ZooConfig config = ZooConfig.of(keys, new Properties());
        try (ZookeeperNode node = ZookeeperNode.start(config);
                NodeRuntime ports = new NodeRuntime(config.transport().build())) {
            InetSocketAddress admin = new MonitorPorts(new InetSocketAddress("127.0.0.1", 0), "/commands", null, false)
                    .open(node.server(), ports)
                    .get(0);

            assertThat(get(admin, "/commands/ruok", 200)).contains("\"ruok\"", "not currently serving requests");
            assertThat(node.server().report("ruok").orElseThrow()).doesNotContainKey("error");
        }
    }

    @Test
    void bothPortsReportTheTreeInZookeepersFormats() throws Exception {
        Properties keys = new Properties();
        keys.putAll(Map.of(
                "dataDir",
                directory.toString(),
                "clientPort",
                "0",
                "clientPortAddress",
                "127.0.0.1",
                "jute.maxbuffer",
                "0x40000000"));
        ZooConfig config = ZooConfig.of(keys, new Properties());
        InetSocketAddress any = new InetSocketAddress("127.0.0.1", 0);
        try (ZookeeperNode node = ZookeeperNode.start(config);
                NodeRuntime ports = new NodeRuntime(config.transport().build());
                CuratorFramework client =
                        Clients.connect(node.server().address().orElseThrow().getPort())) {
            client.create().forPath("/\"a", new byte[3_000_000]);
            client.checkExists().watched().forPath("/\"a");
            List<InetSocketAddress> at = new MonitorPorts(any, "/commands", any, true).open(node.server(), ports);
            InetSocketAddress admin = at.get(0);

            for (String name : ZkServer.reportNames()) {
                assertThat(get(admin, "/commands", 200)).contains(name);
                assertThat(get(admin, "/commands/" + name, 200))
                        .endsWith("\"command\" : \"" + name + "\",\n  \"error\" : null\n}\n");
            }
            assertThat(get(admin, "/commands/mntr", 200))
                    .contains("\"znode_count\" : 5,")
                    .containsPattern("\"avg_latency\" : \\d");
            assertThat(get(admin, "/commands/wchc", 200)).contains("[\"/\\\"a\"]");
            assertThat(get(admin, "/commands/dirs", 200)).containsPattern("\"logdir_size\" : \\d+");
            assertThat(get(admin, "/commands/snapshot", 404)).contains("Unknown command");
            assertThat(get(at.get(1), "/metrics", 200).lines())
                    .contains("znode_count 5", "updatelatency_count 1", "watch_count 1")
                    .allMatch(line -> line.matches("# TYPE \\w+ \\w+|\\w+(\\{.*})? [-\\d.E]+"));
            assertThat(new MonitorPorts(admin, "/commands", null, false).open(node.server(), ports))
                    .as("a port in use")
                    .isEmpty();
        }
    }
}
