package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.ZabNode;
import io.zab.examples.tools.machine.FreePorts;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.Tls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the set-up with the builder that docs/reference/state-machines.md shows. */
@Timeout(120)
@Tag("integration")
class SetUpPageTest {
    private final FencedLedger ledger = new FencedLedger();
    private final List<NettyTransport> transports = new ArrayList<>();
    private Coordination started;

    @Test
    void examplesRunOnAStartedNode(@TempDir Path directory) throws Exception {
        Path keyFile = directory.resolve("cluster.key");
        Tls.createSharedKey(keyFile);
        String peers = "1=127.0.0.1:" + FreePorts.find(1).get(0);
        try (ZabNode node = start(1, peers, keyFile, directory.resolve("data"))) {
            node.awaitReady(Duration.ofSeconds(60));
            lock(started);
            assertThat(ledger.entries()).containsExactly("invoice 17");
        } finally {
            transports.forEach(NettyTransport::close);
        }
    }

    private ZabNode start(int id, String peers, Path keyFile, Path directory) {
        Tls tls = Tls.sharedKey(keyFile); // the same file on every node
        NettyTransport transport = NettyTransport.builder().tls(tls).build();
        Coordination zab = Coordination.create();
        ZabNode node = ZabNode.builder()
                .id(id)
                .peers(peers) // "1=10.0.0.1:7400,2=10.0.0.2:7400,3=10.0.0.3:7400"
                .dataDir(directory)
                .transport(transport)
                .mount(zab.mount())
                .start();
        transports.add(transport);
        started = zab;
        return node;
    }

    private void lock(Coordination zab) throws InterruptedException {
        try (Hold hold = zab.lock("billing").acquireBlocking()) {
            ledger.write("invoice 17", hold.token()); // the ledger rejects older tokens
        }
    }
}
