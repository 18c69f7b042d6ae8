package example.shards;

import static example.shards.Processes.IDS;
import static example.shards.Processes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.zab.CommandRejectedException;
import io.zab.NotAppliedException;
import io.zab.PeerId;
import io.zab.Peers;
import io.zab.Role;
import io.zab.transport.InMemoryNetwork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs three services in this JVM. An in-memory network knows its nodes only by id, so each group has its own. */
@Timeout(300)
class ShardsTest {
    private final Map<String, InMemoryNetwork> networks = new ConcurrentHashMap<>();
    private final Map<Integer, Shards> services = new TreeMap<>();

    @TempDir
    Path folder;

    @BeforeEach
    void startAll() {
        IDS.forEach(this::start);
    }

    @AfterEach
    void closeAll() throws InterruptedException {
        for (Shards service : services.values()) {
            service.close();
        }
    }

    private void start(int id) {
        start(id, "1=a:7400,2=b:7400,3=c:7400");
    }

    private void start(int id, String peers) {
        services.put(
                id,
                new Shards(
                        id,
                        Peers.parse(peers),
                        folder.resolve("" + id),
                        group -> networks.computeIfAbsent(group, _ -> new InMemoryNetwork())
                                .transport(id)));
    }

    private void add(String prefix) {
        services.get(1).add(prefix).join();
        IDS.forEach(id -> await(prefix + " in service " + id, () -> isReady(id, prefix)));
    }

    private boolean isReady(int id, String prefix) {
        Shards.Shard shard = services.get(id).open.get(prefix);
        return shard != null && shard.node().status().ready();
    }

    private static Throwable failure(CompletableFuture<?> future) {
        return assertThrows(CompletionException.class, future::join).getCause();
    }

    @Test
    void eachKeyGoesToTheShardOfItsPrefix() {
        add("orders");
        add("users");

        services.get(1).put("orders/17", "paid").join();
        services.get(2).put("users/17", "Ada").join();

        assertEquals(Optional.of("paid"), services.get(3).get("orders/17").join());
        assertEquals(
                Map.of("users/17", "Ada"),
                services.get(3)
                        .open
                        .get("users")
                        .table()
                        .read(table -> Map.copyOf(table.rows()))
                        .join());
        assertInstanceOf(NotAppliedException.class, failure(services.get(1).put("carts/17", "empty")));
    }

    @Test
    void addingAShardTwiceKeepsItsKeys() {
        add("orders");
        services.get(1).put("orders/17", "paid").join();

        services.get(2).add("orders").join();

        assertEquals(Optional.of("paid"), services.get(2).get("orders/17").join());
    }

    @Test
    void removingAKeyByMistakeKeepsItsShard() {
        add("orders");
        services.get(1).put("orders/18", "paid").join();

        assertThrows(IllegalArgumentException.class, () -> services.get(1).remove("orders/17"));

        assertEquals(Optional.of("paid"), services.get(1).get("orders/18").join());
    }

    @Test
    void aShardWhoseNodeHasStoppedIsOpenedAgain() {
        add("orders");

        services.get(3).open.get("orders").node().close();

        await("the new node", () -> isReady(3, "orders"));
    }

    @Test
    void aCatalogWhoseNodeHasStoppedIsOpenedAgain() {
        add("orders");

        services.get(3).catalogNode.close();

        await(
                "a catalog with a leader",
                () -> services.get(3).catalogNode.status().ready());
        await(
                "a new shard",
                () -> services.get(3).add("users").handle((_, e) -> e == null).join());
    }

    @Test
    void aStoppedShardIsOpenedAgainWhileTheCatalogIsUnavailable() {
        add("orders");
        networks.get("catalog").cut(3, 1);
        networks.get("catalog").cut(3, 2);
        services.get(3).catalogNode.close();

        services.get(3).open.get("orders").node().close();

        await("the new node", () -> isReady(3, "orders"));
    }

    @Test
    void aServiceThatMissedARemovalDeletesTheShardAndJoinsItsSuccessor() throws InterruptedException {
        add("orders");
        services.get(3).put("orders/17", "paid").join();
        services.remove(3).close();

        services.get(1).remove("orders").join();
        CompletableFuture<Void> added = services.get(1).add("orders");
        start(3);
        added.join();

        await("the new shard", () -> isReady(3, "orders"));
        assertEquals(Optional.empty(), services.get(3).get("orders/17").join());
        IDS.forEach(id -> await("the deletion", () -> !Files.exists(folder.resolve(id + "/shard-1"))));
    }

    @Test
    void servicesWithAnOutdatedCatalogCannotUseARemovedShard() {
        add("orders");
        // The removal cannot reach the catalogs of services 2 and 3, which are a quorum of the shard.
        networks.get("catalog").cut(1, 2);
        networks.get("catalog").cut(1, 3);

        CompletableFuture<Void> removal = services.get(1).remove("orders");

        await(
                "the seal",
                () -> services.get(3)
                        .get("orders/17")
                        .handle((_, e) -> e != null)
                        .join());
        assertInstanceOf(CommandRejectedException.class, failure(services.get(3).put("orders/17", "paid")));
        networks.get("catalog").heal();
        removal.exceptionallyCompose(_ -> services.get(1).remove("orders")).join();
        await("the removal", () -> services.get(3).open.isEmpty());
    }

    @Test
    void resizeCarriesOutAnEditThatTheCatalogHasMissed() throws InterruptedException {
        String four = "1=a:7400,2=b:7400,3=c:7400,4=d:7400";
        add("orders");
        for (int id : IDS) {
            services.remove(id).close();
            // Without followPeers(), a node forgets which list it had.
            new Groups(PeerId.of(id), folder.resolve("" + id), _ -> new InMemoryNetwork().transport(id))
                    .open(Groups.CATALOG, Peers.parse(four), new Catalog().mount(), builder -> builder)
                    .close();
        }
        List.of(1, 2, 3, 4).forEach(id -> start(id, four));
        await("the fourth process", () -> isReady(4, "orders"));

        await(
                "the change",
                () -> services.get(4).resize().handle((_, e) -> e == null).join());

        await(
                "four voters",
                () -> Status.of(services.get(1))
                        .lines()
                        .allMatch(line -> line.contains("voters [1, 2, 3, 4], ready") || line.startsWith("process")));
        services.get(1).resize().join();
    }

    @Test
    void aRestartedServiceLeadsItsShareAgain() throws InterruptedException {
        add("a");
        add("b");
        add("c");
        services.remove(2).close();
        services.get(1).put("a/17", "written without its home").join();

        start(2);

        IDS.forEach(id -> await(
                "one leader in service " + id,
                () -> services.get(id).open.values().stream()
                                .filter(shard -> shard.node().status().role() == Role.LEADING)
                                .count()
                        == 1));
    }

    @Test
    void theCatalogRefusesMoreShardsThanTheHeapHolds() {
        Catalog catalog = new Catalog();
        catalog.apply(new Catalog.Add("a", 1), null);

        assertThrows(CommandRejectedException.class, () -> catalog.apply(new Catalog.Add("b", 1), null));
        assertEquals(new Catalog.State(Map.of("a", 1), 1), catalog.state);
    }
}
