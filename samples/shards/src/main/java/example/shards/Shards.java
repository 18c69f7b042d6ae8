package example.shards;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.NodeStatus;
import io.zab.NotAppliedException;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.Timeouts;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.transport.Transport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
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
    private static final long MIB = 1 << 20;

    /** Leaves each shard 15 MiB for its buffers and a small table. Raise the divisor by the size of your tables. */
    private static final int SHARDS_MAX = (int) (Runtime.getRuntime().maxMemory() / (15 * MIB));

    record Shard(int number, ZabNode node, Mount<Table.Command, Boolean, Table> table) {}

    final Map<String, Shard> open = new ConcurrentHashMap<>();
    private final Mount<Catalog.Command, Catalog.State, Catalog> catalog =
            Mount.of(1, "catalog", 1, Codec.records(Catalog.Command.class), new Catalog());
    private final ScheduledExecutorService keeper = Executors.newSingleThreadScheduledExecutor();
    private final PeerId self;
    private final List<PeerAddress> peers;
    private final Path folder;
    private final Function<String, Transport> transports;
    private final ZabNode catalogNode;

    /** Starts the process. {@code transports} returns the transport for a group's name. */
    Shards(int id, List<PeerAddress> peers, Path folder, Function<String, Transport> transports) {
        this.self = PeerId.of(id);
        this.peers =
                peers.stream().sorted(Comparator.comparing(PeerAddress::peer)).toList();
        this.folder = folder;
        this.transports = transports;
        catalogNode = group("catalog").mount(catalog).start();
        keeper.scheduleWithFixedDelay(() -> attempt("read the catalog", this::sync), 0, 1, TimeUnit.SECONDS);
        keeper.scheduleWithFixedDelay(this::spreadLeaders, 5, 5, TimeUnit.SECONDS);
    }

    private ZabNodeBuilder group(String name) {
        return ZabNode.builder()
                .cluster(name)
                .id(self.value())
                .peers(peers)
                .dynamicMembership()
                .dataDir(folder.resolve(name))
                .transport(transports.apply(name))
                .timeouts(new Timeouts(Duration.ofSeconds(1), Duration.ofSeconds(10), Duration.ofSeconds(9)))
                .memoryBudget(48 * MIB) // gives the smallest buffers; the default is half of the heap for each node
                .outstandingMax(1_024, 2 * MIB) // further writes fail with OverloadedException
                .snapshotEvery(100_000, 16 * MIB) // the defaults keep over 500 MiB of log for each node
                .segmentBytes(4 * MIB);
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

    /** Adds a shard unless it exists. It serves once every process has opened it, so all of them must run. */
    CompletableFuture<Void> add(String prefix) {
        return catalog.propose(new Catalog.Add(checked(prefix), SHARDS_MAX)).thenRunAsync(this::sync, keeper);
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
                .thenCompose(shard -> shard.table().propose(new Table.Seal()).thenApply(done -> shard.number()))
                .thenCompose(number -> catalog.propose(new Catalog.Remove(number)))
                .thenRunAsync(this::sync, keeper);
    }

    /** Makes this process's shards match the catalog. It runs on the keeper, because opening and closing block. */
    private void sync() {
        Catalog.State listed = catalog.read(it -> it.state).join();
        open.forEach((prefix, shard) -> {
            boolean failed = shard.node().status().role() == Role.STOPPED; // it is opened again below
            if (failed || !listed.numbers().containsValue(shard.number())) {
                open.remove(prefix).node().close();
            }
        });
        // Until a shard is open, its peers keep calling, and each call costs a TLS handshake. So all open at once.
        Map<String, Integer> numbers = listed.numbers();
        inParallel(numbers.keySet().stream()
                .filter(prefix -> !open.containsKey(prefix))
                .map(prefix -> () -> attempt("open " + prefix, () -> open.put(prefix, start(numbers.get(prefix))))));
        for (int number = 1; number <= listed.lastNumber(); number++) {
            Path files = folder.resolve("shard-" + number);
            if (!listed.numbers().containsValue(number) && Files.exists(files)) {
                delete(files);
            }
        }
    }

    private Shard start(int number) {
        var table = Mount.of(1, "table", 1, Codec.records(Table.Command.class), new Table());
        ZabNodeBuilder builder = group("shard-" + number).priority(isHome(number) ? 1 : 0);
        return new Shard(number, builder.mount(table).start(), table);
    }

    private boolean isHome(int number) {
        return peers.get(number % peers.size()).peer().equals(self);
    }

    /** Takes back this process's share of the leaders. A priority counts only in an election. */
    private void spreadLeaders() {
        for (Shard shard : open.values()) {
            NodeStatus status = shard.node().status();
            boolean fit = status.ready()
                    && !status.diskLow()
                    && shard.node().admin().poorLinks().isEmpty();
            if (isHome(shard.number()) && fit && status.role() == Role.FOLLOWING) {
                shard.node().moveLeadership(self); // the next round repeats a move that has failed
            }
        }
    }

    private static void delete(Path files) {
        try (Stream<Path> all = Files.walk(files)) {
            for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            LOG.warn("Cannot delete {} yet: {}", files, e.toString());
        }
    }

    /** One shard's error must stop neither the others nor the next round. */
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
        catalogNode.close();
        keeper.awaitTermination(1, TimeUnit.MINUTES);
        inParallel(open.values().stream().map(shard -> shard.node()::close)); // each returns within 5 s
    }

    private static void inParallel(Stream<Runnable> tasks) {
        CompletableFuture.allOf(tasks.map(task -> CompletableFuture.runAsync(task, each -> new Thread(each).start()))
                        .toArray(CompletableFuture[]::new))
                .join();
    }
}
