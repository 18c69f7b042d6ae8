package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.Role;
import io.zab.StorageLowException;
import io.zab.ZabNode;
import io.zab.embedded.internal.client.ClientPort;
import io.zab.recipes.Coordination;
import io.zab.recipes.config.ConfigStore;
import io.zab.recipes.internal.node.gateway.Rights;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.WorkQueue;
import io.zab.transport.InMemoryNetwork;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Which of the recipes' commands pass a low disk or lost files. */
@Tag("integration")
@Timeout(120)
class LowDiskTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    @TempDir
    private Path root;

    private static WorkQueue<String> mails(Zab zab) {
        return zab.queue("mails", Codec.strings());
    }

    private static void awaitProblem(Zab zab) {
        await(() -> zab.node().admin().storageProblem() != null);
    }

    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertThat(Thread.interrupted()).isFalse();
            LockSupport.parkNanos(10_000_000);
        }
    }

    private static void assertRefused(CompletableFuture<?> write) {
        assertThatThrownBy(write::get).hasCauseInstanceOf(StorageLowException.class);
    }

    @Test
    void lowDiskPassesDeletionsButNoTransactionThatAlsoWrites() throws Exception {
        long id;
        try (Zab zab = Zab.standalone(root)) {
            for (String key : new String[] {"a", "b", "c"}) {
                zab.config().put(key, new byte[1]).get();
            }
            id = mails(zab).offer("mail").get();
        }
        try (Zab zab = Zab.standalone(root, node -> node.diskReserve(Long.MAX_VALUE / 4))) {
            awaitProblem(zab);
            ConfigStore config = zab.config();

            assertThat(config.delete("a").get()).isTrue();
            config.txn().delete("b").commit().get();
            assertThat(mails(zab).cancel(id).get()).isTrue();

            assertRefused(config.txn().delete("c").put("d", new byte[1]).commit());
            assertRefused(config.put("c", new byte[0]));
            assertRefused(mails(zab).offer("mail"));
            assertThat(config.list("", "", 10).get()).hasSize(1);
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void deliveriesAreSettledWithoutIntactFilesButNoDeletionIsAcknowledged() throws Exception {
        try (Zab zab = Zab.standalone(root.resolve("data"))) {
            zab.config().put("a", new byte[1]).get();
            Delivery<String> done = deliver(zab);
            Delivery<String> returned = deliver(zab);
            Delivery<String> failed = deliver(zab);
            Files.move(root.resolve("data"), root.resolve("moved"));
            awaitProblem(zab);

            assertThat(done.extend(LONG).get()).isTrue();
            assertThat(done.ack().get()).isTrue();
            assertThat(returned.nack(LONG).get()).isTrue();
            assertThat(failed.nack(LONG, "no such address").get()).isTrue();

            assertRefused(zab.config().delete("a"));
        }
    }

    @Test
    void clientMayDeleteButNotWriteOnItsServersLowDisk() throws Exception {
        try (Zab zab = Zab.standalone(root)) {
            zab.config().put("a", new byte[1]).get();
        }
        try (Zab server = Zab.standalone(root, node -> node.diskReserve(Long.MAX_VALUE / 4));
                ClientPort port = openPort(server.node(), server.coordination());
                Zab client = connect(port)) {
            awaitProblem(server);

            assertRefused(client.config().put("b", new byte[1]));
            assertThat(client.config().delete("a").get()).isTrue();
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void serverWithLostFilesPassesItsClientsWritesOnWhileTheOthersAreAnIntactQuorum() throws Exception {
        var network = new InMemoryNetwork();
        List<Zab> servers = new ArrayList<>();
        try {
            for (int id = 1; id <= 3; id++) {
                Coordination recipes = Coordination.create();
                ZabNode node = ZabNode.builder()
                        .id(id)
                        .peers("1=a:1,2=b:1,3=c:1")
                        .transport(network.transport(id))
                        .dataDir(root.resolve("node-" + id))
                        .mount(recipes.mount())
                        .start();
                servers.add(Zab.of(node, recipes));
            }
            for (Zab each : servers) {
                each.node().awaitMountsActive(LONG);
            }
            Zab damaged = servers.stream()
                    .filter(each -> each.node().status().role() == Role.FOLLOWING)
                    .findFirst()
                    .orElseThrow();
            try (ClientPort port = openPort(damaged.node(), damaged.coordination());
                    Zab client = connect(port)) {
                Files.move(root.resolve("node-" + damaged.node().status().id().value()), root.resolve("moved"));
                awaitProblem(damaged);

                assertRefused(damaged.config().put("a", new byte[1]));
                assertThat(client.config().put("a", new byte[1]).get()).isPositive();
                assertThat(damaged.config().delete("a").get()).isTrue();

                await(() -> !damaged.health().ready().ok());
                Zab third = servers.stream()
                        .filter(each ->
                                !each.equals(damaged) && each.node().status().role() == Role.FOLLOWING)
                        .findFirst()
                        .orElseThrow();
                third.close();
                await(() -> damaged.health().ready().ok());
                assertRefused(client.config().put("a", new byte[1]));
            }
        } finally {
            servers.forEach(Zab::close);
        }
    }

    private static ClientPort openPort(ZabNode node, Coordination recipes) throws IOException {
        var rights = new Rights("test", List.of(Rights.ANY), List.of(Rights.ANY), Rights.DEFAULT_CONNECTIONS_MAX);
        ClientPort.Tokens tokens = _ -> rights;
        return new ClientPort(node, recipes, new InetSocketAddress("127.0.0.1", 0), null, () -> tokens);
    }

    private static Zab connect(ClientPort port) {
        var settings = new Properties();
        settings.setProperty("zab.servers", "127.0.0.1:" + port.address().getPort());
        settings.setProperty("zab.token", "0123456789abcdef0123456789abcdef");
        settings.setProperty("zab.tls.enabled", "false");
        settings.setProperty("zab.startup-timeout", "1m");
        settings.setProperty("zab.propose-timeout", "1m");
        return Zab.start(settings);
    }

    private static Delivery<String> deliver(Zab zab) throws Exception {
        mails(zab).offer("mail").get();
        return mails(zab).take(LONG, LONG).get().orElseThrow();
    }
}
