package io.zab.compatibility;

import io.zab.Replicated;
import io.zab.Since;
import io.zab.Tag;
import io.zab.ZabNode;
import io.zab.transport.InMemoryNetwork;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeoutException;

/**
 * The cluster that writes and reads the fixtures of replicated records. It has {@link RecordTypes}, and a shop in two versions.
 *
 * <p>This class is also compiled against the baseline release. Its names, types and entries are stored in the fixtures and
 * must not change.
 */
final class RecordFixture implements AutoCloseable {
    static final String CLUSTER = "fixture";
    static final String BACKUP = "records.backup";
    static final List<Integer> IDS = List.of(1, 2, 3);
    static final Duration DEADLINE = Duration.ofSeconds(60);

    /** How often each node has raised the counter {@link #SALES}, while the others did so too. */
    static final int SALES_PER_NODE = 40;

    static final String SALES = "sales";

    /** The first version of the shop. */
    interface First {
        sealed interface Payment {}

        @Tag(1)
        record Cash(long cents) implements Payment {}

        record Shelf(String aisle) {}

        record Line(String item) {}

        record Order(List<Line> lines, Payment payment) {}

        record Shop(Map<String, Long> counters, Map<Integer, Order> orders, Set<Shelf> shelves) {}
    }

    sealed interface Payment {}

    @Tag(1)
    record Cash(long cents) implements Payment {}

    @Tag(value = 2, since = 2)
    record Card(String number) implements Payment {}

    record Shelf(String aisle, @Since(2) int level) {}

    record Line(String item, @Since(2) int discount) {}

    record Order(
            List<Line> lines,
            Payment payment,
            @Since(2) Optional<String> coupon,
            @Since(2) boolean gift,
            @Since(2) String note,
            @Since(2) List<String> history,
            @Since(2) Set<String> labels,
            @Since(2) Map<String, Integer> taxes) {}

    record Shop(
            Map<String, Long> counters,
            Map<Integer, Order> orders,
            Set<Shelf> shelves,
            @Since(2) Map<String, Long> views,
            @Since(2) NavigableSet<String> banned) {}

    /** One start of a node. */
    record Node<S extends Record>(ZabNode node, Replicated<RecordTypes> types, Replicated<S> shop) {}

    private final Path root;
    private final InMemoryNetwork network = new InMemoryNetwork();
    private final Map<Integer, ZabNode> nodes = new TreeMap<>();

    RecordFixture(Path root) {
        this.root = root;
    }

    static Replicated<RecordTypes> types() {
        return Replicated.of(1, "types", RecordTypes.class);
    }

    static <S extends Record> Replicated<S> shop(Class<S> version) {
        return Replicated.of(2, "shop", version);
    }

    /** Returns the shop's entries in plain collections, as they are once this version has written. */
    static Shop shopAfter(int version) {
        Map<Integer, Order> orders = new TreeMap<>();
        orders.put(1, plainOrder(List.of(new Line("lamp", 0), new Line("desk", 0)), new Cash(12_000)));
        orders.put(2, plainOrder(List.of(), new Cash(0)));
        Map<String, Long> counters = Map.of(SALES, (long) SALES_PER_NODE * IDS.size());
        if (version == 1) {
            return new Shop(counters, orders, Set.of(new Shelf("a", 0)), Map.of(), new TreeSet<>());
        }
        orders.put(2, plainOrder(List.of(new Line("pen", 0), new Line("ink", 15)), new Card("4111")));
        orders.put(
                3,
                new Order(
                        List.of(new Line("vase", 0)),
                        new Cash(900),
                        Optional.of("SPRING"),
                        true,
                        "fragile",
                        List.of("open", "paid"),
                        new TreeSet<>(Set.of("red", "blue")),
                        Map.of("vat", 19)));
        return new Shop(
                counters,
                orders,
                Set.of(new Shelf("a", 0), new Shelf("a", 3)),
                Map.of("lamp", 7L),
                new TreeSet<>(Set.of("mallory", "eve")));
    }

    private static Order plainOrder(List<Line> lines, Payment payment) {
        return new Order(lines, payment, Optional.empty(), false, "", List.of(), Set.of(), Map.of());
    }

    static Object valueOf(RecordComponent component, Record record) {
        try {
            return component.getAccessor().invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot read " + component, e);
        }
    }

    Path dataDir(int id) {
        return root.resolve("node-" + id);
    }

    /** Starts or restarts one of three voters, without waiting for a leader. */
    <S extends Record> Node<S> start(int id, Class<S> version) {
        return start(id, version, "1=a:7400,2=b:7400,3=c:7400");
    }

    <S extends Record> Node<S> start(int id, Class<S> version, String peers) {
        if (nodes.containsKey(id)) {
            nodes.get(id).close();
        }
        Replicated<RecordTypes> types = types();
        Replicated<S> shop = shop(version);
        ZabNode node = ZabNode.builder()
                .cluster(CLUSTER)
                .id(id)
                .peers(peers)
                .transport(network.transport(id))
                .dataDir(dataDir(id))
                .segmentBytes(64 * 1024)
                .proposeTimeout(DEADLINE)
                .mount(types.mount())
                .mount(shop.mount())
                .start();
        nodes.put(id, node);
        return new Node<>(node, types, shop);
    }

    <S extends Record> List<Node<S>> startAll(Class<S> version) throws InterruptedException, TimeoutException {
        List<Node<S>> started = IDS.stream().map(id -> start(id, version)).toList();
        for (ZabNode node : nodes.values()) {
            node.awaitReady(DEADLINE);
        }
        return started;
    }

    @Override
    public void close() {
        nodes.values().forEach(ZabNode::close);
    }
}
