package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.ZabNode;
import io.zab.examples.tools.machine.FreePorts;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.Watcher;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.WorkQueue;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.Tls;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples in the README. */
@Timeout(120)
@Tag("integration")
class ReadmeTest {
    private final FencedLedger ledger = new FencedLedger();
    private final List<String> sent = new ArrayList<>();
    private final BlockingQueue<String> routes = new LinkedBlockingQueue<>();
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
            queue(started, Duration.ofMinutes(1), Duration.ofMinutes(1));
            watch(started, "10.0.0.1:8080".getBytes(StandardCharsets.UTF_8));
            assertThat(ledger.entries()).containsExactly("invoice 17");
            assertThat(sent).containsExactly("ada@example.com");
            assertThat(routes.take()).isEqualTo("services/api/1");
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

    private void queue(Coordination zab, Duration lease, Duration wait) throws Exception {
        WorkQueue<String> mails = zab.queue("mails", Codec.strings());
        mails.offer("ada@example.com").get();
        Optional<Delivery<String>> mail = mails.takeBlocking(lease, wait);
        if (mail.isPresent()) {
            send(mail.get().value());
            mail.get().ack().get(); // without this, the mail is delivered again
        }
    }

    private void watch(Coordination zab, byte[] address) {
        zab.config().register("services/api/1", address); // deleted when this node fails
        zab.config().watch("services/api/", new Watcher() {
            @Override
            public void onReset(List<Entry> entries) {
                replaceRoutes(entries);
            }

            @Override
            public void onChanges(List<Change> changes) {
                updateRoutes(changes);
            }
        });
    }

    private void send(String mail) {
        sent.add(mail);
    }

    private void replaceRoutes(List<Entry> entries) {
        entries.forEach(entry -> routes.add(entry.key()));
    }

    private void updateRoutes(List<Change> changes) {
        changes.forEach(change -> routes.add(change.key()));
    }

    @Test
    @ZabCluster
    void lockMovesWhenItsHolderIsKilled(TestCluster<Coordination> cluster) throws Exception {
        Hold first = cluster.get(1).lock("billing").acquireBlocking();
        cluster.kill(1);
        Hold second = cluster.get(2).lock("billing").acquireBlocking();
        assertThat(second.token()).isGreaterThan(first.token());
    }
}
