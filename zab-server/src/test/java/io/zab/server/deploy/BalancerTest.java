package io.zab.server.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.embedded.Zab;
import io.zab.http.internal.http.RawClient;
import io.zab.testkit.transport.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's haproxy configuration in front of three servers. */
@Tag("long")
@Timeout(300)
class BalancerTest {
    @Test
    void serverWithoutAQuorumLeavesTheBalancerUntilItCanServeAgain(@TempDir Path directory) throws Exception {
        Installation.require("haproxy");
        try (Installation zab = new Installation(directory)) {
            Servers servers = new Servers(zab, directory);
            String page = Files.readString(Path.of("../docs/operate/clients.md"));
            int start = page.indexOf("listen zab");
            String balancer = "127.0.0.1:" + FreePorts.ports(1).get(0);
            String config = page.substring(start, page.indexOf("```", start)).replace(" :7500", " " + balancer);
            for (int id : Servers.IDS) {
                config = config.replace("zab-" + id + ":7500", "127.0.0.1:" + servers.clientPort(id));
            }
            Files.writeString(directory.resolve("haproxy.cfg"), config);
            Installation.Run haproxy = zab.start(Map.of(), List.of("haproxy", "-db", "-f", "haproxy.cfg"));

            servers.kill(2);
            servers.kill(3);
            RawClient.await(
                    "haproxy's check of server 1", () -> haproxy.output().contains("zab/zab-1 is DOWN"));
            assertThat(accepts(servers.clientPort(1))).isFalse();

            servers.restart(2);
            RawClient.await("server 1 to listen again", () -> accepts(servers.clientPort(1)));
            try (Zab service = servers.connect(balancer)) {
                assertThat(service.lock("ledger").acquireBlocking().isValid()).isTrue();
            }
        }
    }

    private static boolean accepts(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException _) {
            return false;
        }
    }
}
