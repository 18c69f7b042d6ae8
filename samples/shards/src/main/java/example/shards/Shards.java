package example.shards;

import io.zab.ClusterAdmin;
import io.zab.Mount;
import io.zab.NodeStatus;
import io.zab.NotAppliedException;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.transport.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One process of a key-value service. The key {@code orders/17} belongs to the shard {@code orders}. Each shard is a
 * group with a node in every process, and one more group holds the {@link Catalog}.
 *
 * <p>No write spans shards, and writes to different shards have no order. The service never moves a key: a new shard is
 * empty, and removing a shard deletes its keys.
 */
final class Shards {
    private static final Logger LOG = LoggerFactory.getLogger(Shards.class);
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    /** Leaves each shard 15 MiB for its buffers and a small table. Raise the divisor by the size of your tables. */
    private static final int SHARDS_MAX = (int) (Runtime.getRuntime().maxMemory() / (15 * Groups.MIB));

    record Shard(int number, ZabNode node, Mount<Table.Command, Boolean, Table> table, Placement openedWith) {}

    final Map<String, Shard> open = new ConcurrentHashMap<>();
    final List<PeerAddress> peers;
    private final Groups groups;

    /** Opens and closes the nodes, which blocks. After the constructor, only this thread writes the fields below. */
    private final ScheduledExecutorService keeper = Executors.newSingleThreadScheduledExecutor();

    volatile ZabNode catalogNode;
    private volatile Mount<Catalog.Command, Catalog.State, Catalog> catalog;

    /** The catalog as this process last read it, or null before the first read. */
    volatile Catalog.State listed;

    private Placement placement;

    /** Starts the process. {@code transports} returns the transport for a group's name. */
    Shards(int id, List<PeerAddress> peers, Path folder, Function<String, Transport> transports) {
        this.peers = List.copyOf(peers);
        this.groups = new Groups(PeerId.of(id), folder, transports);
        openCatalog();
        keeper.scheduleWithFixedDelay(() -> attempt("follow the catalog", this::sync), 0, 1, TimeUnit.SECONDS);
        keeper.scheduleWithFixedDelay(() -> attempt("place the shards", this::place), 5, 5, TimeUnit.SECONDS);
    }

    CompletableFuture<Boolean> put(String key, String value) {
        return route(key).thenCompose(shard -> shard.table().propose(new Table.Put(key, value)));
    }

    CompletableFuture<Optional<String>> get(String key) {
        return route(key)
                .thenCompose(shard -> shard.table()
                        .read(table -> Optional.ofNullable(table.rows().get(key))));
    }

    private CompletableFuture<Shard> route(String key) {
        Shard shard = open.get(key.split("/", 2)[0]);
        return shard == null
                ? CompletableFuture.failedFuture(new NotAppliedException("No shard for " + key + " is open here"))
                : CompletableFuture.completedFuture(shard);
    }

    /** Adds a shard unless it exists, and completes once it serves. It forms only while all voters run. */
    CompletableFuture<Void> add(String prefix) {
        long untilNanos = System.nanoTime() + DEADLINE.toNanos();
        return catalog.propose(new Catalog.Add(checked(prefix), SHARDS_MAX))
                .thenCompose(state -> awaitReady(prefix, state.numbers().get(prefix), untilNanos))
                .thenCompose(shard -> shard.table().read(table -> table.rows().size())) // fails if it is sealed
                .thenAccept(_ -> {});
    }

    /** Polls, because the keeper may replace the shard's node meanwhile. */
    private CompletableFuture<Shard> awaitReady(String prefix, int number, long untilNanos) {
        Shard shard = open.get(prefix);
        NodeStatus status =
                shard == null || shard.number() != number ? null : shard.node().status();
        if (status != null && status.ready()) {
            return CompletableFuture.completedFuture(shard);
        }
        if (System.nanoTime() - untilNanos > 0) {
            throw new IllegalStateException(
                    "The shard " + prefix + " is listed, but does not serve yet. " + Status.waitsFor(status));
        }
        return CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(250, TimeUnit.MILLISECONDS))
                .thenCompose(_ -> awaitReady(prefix, number, untilNanos));
    }

    private static String checked(String prefix) {
        if (!prefix.matches("[\\w.-]{1,64}")) {
            throw new IllegalArgumentException("The prefix " + prefix + " must have 1 to 64 of A-Z a-z 0-9 . _ -");
        }
        return prefix;
    }

    /** Removes a shard that serves, and deletes its keys. Repeat a call that fails: the shard may be sealed already. */
    CompletableFuture<Void> remove(String prefix) {
        return route(checked(prefix))
                .thenCompose(shard -> shard.table().propose(new Table.Seal()).thenApply(_ -> shard.number()))
                .thenCompose(number -> catalog.propose(new Catalog.Remove(number)))
                .thenRunAsync(this::sync, keeper);
    }

    /** Makes the listed processes the voters, if the catalog has not noticed an edit of the list. */
    CompletableFuture<?> resize() {
        ClusterAdmin admin = catalogNode.admin();
        Set<PeerId> ids = peers.stream().map(PeerAddress::peer).collect(Collectors.toSet());
        return catalogNode.readBarrier().thenCompose(_ -> {
            Set<PeerId> voters = admin.members().voters();
            return voters.equals(ids)
                    ? CompletableFuture.completedFuture(null)
                    : admin.change(Placement.change(voters, ids), DEADLINE);
        });
    }

    private void openCatalog() {
        var mount = new Catalog().mount();
        catalogNode = groups.open(Groups.CATALOG, peers, mount, ZabNodeBuilder::followPeers);
        catalog = mount;
    }

    private void readCatalog() {
        if (catalogNode.status().role() == Role.STOPPED) {
            catalogNode.close();
            openCatalog();
        }
        if (catalogNode.status().ready()) {
            Catalog.State state =
                    catalog.read(it -> it.state, Duration.ofSeconds(5)).join();
            placement = Placement.of(catalogNode, peers);
            listed = state;
        }
    }

    /** Makes this process's shards match the catalog. While that is unavailable, its last state still reopens them. */
    private void sync() {
        attempt("read the catalog", this::readCatalog);
        if (listed == null) {
            return;
        }
        Map<String, Integer> numbers = listed.numbers();
        open.forEach((prefix, shard) -> {
            if (!numbers.containsValue(shard.number()) || needsNewNode(shard)) {
                open.remove(prefix).node().close();
            }
        });
        // Until a shard is open, its peers keep calling, and each call costs a TLS handshake. So all open at once.
        Parallel.forEach(
                numbers.keySet().stream().filter(it -> !open.containsKey(it)).toList(),
                prefix -> attempt("open " + prefix, () -> open.put(prefix, start(numbers.get(prefix)))));
        for (int number = 1; number <= listed.lastNumber(); number++) {
            String name = Groups.shard(number);
            if (!numbers.containsValue(number)) {
                attempt("delete " + name, () -> groups.delete(name));
            }
        }
    }

    /** A node can found a shard, or become its voter, only if it lists all voters. Until then no quorum needs it. */
    private boolean needsNewNode(Shard shard) {
        NodeStatus status = shard.node().status();
        boolean votes = shard.node().admin().members().voters().contains(groups.self());
        boolean outdated = status.bootstrapped()
                ? !votes && !shard.openedWith().peers().containsAll(placement.peers())
                : !shard.openedWith().equals(placement);
        return outdated || status.role() == Role.STOPPED;
    }

    private Shard start(int number) {
        var table = new Table().mount();
        ZabNode node = groups.open(
                Groups.shard(number), placement.peers(), table, builder -> placement.configure(builder, number));
        return new Shard(number, node, table, placement);
    }

    private void place() {
        if (catalogNode.status().ready()) { // An outdated placement would undo a voter change.
            readCatalog();
            open.values().forEach(shard -> placement.adjust(shard.node(), shard.number()));
        }
    }

    /** One group's error must stop neither the others nor the next round. */
    private void attempt(String what, Runnable step) {
        try {
            if (!keeper.isShutdown()) {
                step.run();
            }
        } catch (RuntimeException e) {
            if (!keeper.isShutdown()) {
                LOG.warn("Cannot {} yet: {}", what, e.getMessage());
            }
        }
    }

    /** Closes the shards at the same time, because each leader may take a second to transfer its leadership. */
    void close() throws InterruptedException {
        keeper.shutdown();
        keeper.awaitTermination(1, TimeUnit.MINUTES);
        catalogNode.close();
        Parallel.forEach(open.values(), shard -> shard.node().close()); // each returns within 5 s
    }
}
