package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.VoterChange;
import io.zab.transport.netty.Tls;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Timeout(120)
class GrowthTest {
    @TempDir
    Path directory;

    @Test
    void standaloneDirectoryGrowsIntoAClusterAndThenRefusesToStartStandalone() throws Exception {
        try (Zab alone = Zab.standalone(directory.resolve("1"))) {
            alone.counter("orders").addAndGet(5).get();
        }
        Tls.createSharedKey(directory.resolve("key"));
        String peers = freePeers();

        try (Zab two = Zab.start(settings(2, peers));
                Zab three = Zab.start(settings(3, peers))) {
            try (Zab one = Zab.start(settings(1, peers))) {
                one.node().awaitReady(Duration.ofMinutes(1));
                one.node()
                        .admin()
                        .change(VoterChange.create().add(2, 3), Duration.ofMinutes(1))
                        .get();
            }
            two.counter("orders").addAndGet(1).get();
            assertThat(three.counter("orders").get().get()).isEqualTo(6);
        }

        assertThatThrownBy(() -> Zab.standalone(directory.resolve("1"))).hasMessageContaining("zab.peers");
    }

    @Test
    void nodeReleasesItsPortAndDirectoryAfterAStartupTimeout() throws Exception {
        String peers = freePeers();
        Properties properties = settings(1, peers);
        properties.setProperty("zab.tls.enabled", "false");
        properties.setProperty("zab.startup-timeout", "50ms");
        assertThatThrownBy(() -> Zab.start(properties)).hasMessageContaining("zab.startup-timeout of 50 ms");

        properties.remove("zab.join-only");
        properties.setProperty("zab.peers", peers.split(",")[0]);
        properties.setProperty("zab.bootstrap-wait", "0");
        properties.setProperty("zab.startup-timeout", "1m");
        try (Zab zab = Zab.start(properties)) {
            assertThat(zab.node().status().id().value()).isEqualTo(1);
            assertThat(zab.node().status().ready()).isTrue();
        }
    }

    @Test
    void heldMountFailsNoStart() throws Exception {
        Zab.standalone(directory.resolve("1")).close();
        Properties properties = settings(1, freePeers().split(",")[0]);
        properties.setProperty("zab.tls.enabled", "false");
        properties.setProperty("zab.startup-timeout", "30s");
        properties.setProperty("zab.hold-upgrades", "true");
        var mount = Mount.of(1, "new", 1, Codec.longs(), new Echo());

        try (Zab zab = Zab.start(properties, builder -> builder.mount(mount))) {
            assertThat(mount.activeVersion()).isZero();
            zab.node().admin().finishUpgrade(Duration.ofMinutes(1)).get();
            assertThat(mount.activeVersion()).isEqualTo(1);
        }
    }

    private static final class Echo implements TypedStateMachine<Long, Long> {
        @Override
        public Long apply(Long command, Transaction transaction) {
            return command;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }

    private Properties settings(int id, String peers) {
        Properties properties = new Properties();
        properties.put("zab.id", id);
        properties.put("zab.peers", peers);
        properties.put("zab.data-dir", directory.resolve(String.valueOf(id)));
        properties.put("zab.tls.shared-key", directory.resolve("key"));
        properties.put("zab.join-only", true);
        properties.put("zab.propose-timeout", "1m");
        return properties;
    }

    private static String freePeers() throws IOException {
        InetAddress loopback = InetAddress.getByName("127.0.0.1");
        try (ServerSocket one = new ServerSocket(0, 1, loopback);
                ServerSocket two = new ServerSocket(0, 1, loopback);
                ServerSocket three = new ServerSocket(0, 1, loopback)) {
            return "1=127.0.0.1:%s,2=127.0.0.1:%s,3=127.0.0.1:%s"
                    .formatted(one.getLocalPort(), two.getLocalPort(), three.getLocalPort());
        }
    }
}
