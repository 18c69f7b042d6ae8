package io.zab.server.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.embedded.Zab;
import io.zab.http.internal.http.RawClient;
import io.zab.recipes.Hold;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.Watcher;
import io.zab.server.ChildJvm;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three servers have 128 MiB each, and all load goes to the first. A server exits when it runs out of memory. */
@Tag("long")
@Timeout(600)
class FullServerTest {
    private static final List<String> TENANTS = List.of("shop", "mail");
    private static final int VALUE_BYTES = 100_000;
    private static final Watcher IGNORING = new Watcher() {
        @Override
        public void onReset(List<Entry> entries) {}

        @Override
        public void onChanges(List<Change> changes) {}
    };

    private final List<AutoCloseable> opened = new ArrayList<>();
    private Servers servers;

    @AfterEach
    void closeAll() throws Exception {
        for (int i = opened.size() - 1; i >= 0; i--) {
            opened.get(i).close();
        }
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        opened.add(resource);
        return resource;
    }

    @Test
    void serverWithAFullStateAndAllLimitsFilledRefusesWorkAndStaysAlive(@TempDir Path directory) throws Exception {
        servers = new Servers(
                closeLater(new Installation(directory)),
                directory,
                Map.of("ZAB_JAVA_OPTS", "-Xmx128m"),
                List.of("shop", "mail", "small", "billing"));
        Zab billing = connect("billing");
        Hold hold = billing.lock("invoices").acquireBlocking();

        // The watches come first, so that they must give way to the state.
        List<Zab> watchers = TENANTS.stream().map(this::connect).toList();
        watchers.forEach(FullServerTest::watchUntilRefused);
        Zab shop = connect("shop");
        fillState(shop);
        List<StalledClient> stalled = connectUntilRefused();
        assertThat(stalled).hasSizeGreaterThan(900);

        var puts = putOverHttp();
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (int i = 0; i < stalled.size(); i++) {
            stalled.get(i).stall(TENANTS.get(i % 2) + ":", "shop:key0");
            writes.add(shop.config().delete("absent" + i));
            writes.add(shop.config().put("key" + i % 100, new byte[VALUE_BYTES]));
        }
        writes.forEach(write -> write.handle((_, _) -> true).join());
        assertThat(puts).map(put -> put.join().statusCode()).contains(507).isSubsetOf(200, 503, 507);

        Servers.IDS.forEach(id -> servers.await(servers.url(id), "/health/live", _ -> true));
        assertThat(billing.lock("other").acquire()).succeedsWithin(ChildJvm.DEADLINE);
        assertThat(hold.isValid()).isTrue();
        assertThat(watchers)
                .allSatisfy(each -> assertThat(each.health().ready().reason()).contains("get no changes", "-Xmx"));
    }

    private Zab connect(String tenant) {
        return closeLater(servers.connectAs(tenant));
    }

    private static void watchUntilRefused(Zab zab) {
        try {
            for (int i = 0; i < 40_000; i++) {
                zab.config().watch("x".repeat(480) + i, IGNORING);
            }
        } catch (LimitExceededException refused) {
            assertThat(refused).hasMessageContaining("share of the server's heap");
        }
        RawClient.await("watches are declined", () -> !zab.health().ready().ok());
    }

    /** Fills the change log, the limit, the margin of small namespaces and the reserve. */
    private void fillState(Zab shop) {
        for (int i = 0; i < 200; i++) {
            shop.config().put("key0", new byte[VALUE_BYTES]).join();
        }
        writeUntilRefused(i -> shop.config().put("key" + i, new byte[VALUE_BYTES]));
        Zab small = connect("small");
        writeUntilRefused(i -> small.config().put("key" + i, new byte[VALUE_BYTES]));
        writeUntilRefused(i ->
                shop.config().txn().putEphemeral("own" + i, new byte[16_000]).commit());
        shop.config().delete("own0").join(); // A lock needs a little of the reserve.
        assertThat(shop.usedBytes()).isGreaterThan(60 << 20);
    }

    private static void writeUntilRefused(IntFunction<CompletableFuture<?>> write) {
        Throwable refusal = null;
        for (int i = 0; refusal == null; i++) {
            refusal = write.apply(i).handle((_, failure) -> failure).join();
        }
        assertThat(refusal).isInstanceOf(LimitExceededException.class);
    }

    private List<StalledClient> connectUntilRefused() throws IOException {
        List<StalledClient> clients = new ArrayList<>();
        while (true) {
            int i = clients.size();
            var next = closeLater(new StalledClient(servers.clientPort(1), Servers.tokenOf(TENANTS.get(i % 2))));
            if (!next.beginAttach()) {
                return clients;
            }
            clients.add(next);
        }
    }

    private List<CompletableFuture<HttpResponse<Void>>> putOverHttp() {
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        var body = HttpRequest.BodyPublishers.ofByteArray(new byte[500_000]);
        return IntStream.range(0, 100)
                .mapToObj(i -> http.sendAsync(
                        HttpRequest.newBuilder(servers.url(1).resolve("/kv/key" + i))
                                .PUT(body)
                                .build(),
                        HttpResponse.BodyHandlers.discarding()))
                .toList();
    }
}
