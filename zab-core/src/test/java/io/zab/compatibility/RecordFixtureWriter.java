package io.zab.compatibility;

import static io.zab.compatibility.RecordFixture.DEADLINE;
import static io.zab.compatibility.RecordFixture.SALES;
import static io.zab.compatibility.RecordFixture.valueOf;

import io.zab.Replicated;
import io.zab.compatibility.RecordFixture.First;
import io.zab.compatibility.RecordFixture.Node;
import io.zab.compatibility.RecordFixture.Shop;
import io.zab.storage.Inspection;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Writes one fixture of {@link RecordFixture}. {@code compatibility/update-baseline.sh} runs it on a released version. */
public final class RecordFixtureWriter {
    private RecordFixtureWriter() {}

    /** Takes the name of the fixture, the directory to write it to, and a scratch directory. */
    public static void main(String[] args) throws Exception {
        String name = args[0];
        Path out = Files.createDirectories(Path.of(args[1]));
        RecordFixture cluster = new RecordFixture(name.equals("backup") ? Path.of(args[2]) : out);
        try (cluster) {
            writeFirstVersion(cluster.startAll(First.Shop.class));
            switch (name) {
                case "log" -> writeSecondVersion(cluster);
                case "snapshot" -> writeSecondVersion(cluster).forEach(RecordFixtureWriter::takeSnapshot);
                case "backup" ->
                    writeSecondVersion(cluster)
                            .getFirst()
                            .node()
                            .admin()
                            .backup(out.resolve(RecordFixture.BACKUP), DEADLINE)
                            .join();
                case "inactive-version" -> {
                    Node<Shop> canary = cluster.start(3, Shop.class);
                    canary.node().awaitReady(DEADLINE);
                    takeSnapshot(canary);
                }
                default -> throw new IllegalArgumentException("Unknown fixture: " + name);
            }
        }
        if (name.equals("log") && !Inspection.of(cluster.dataDir(1)).snapshots().isEmpty()) {
            throw new IllegalStateException("A snapshot holds some of the state");
        }
    }

    private static void writeFirstVersion(List<Node<First.Shop>> nodes) {
        // The log gets a clear, a removal and an overwrite that a replay must not miss.
        Replicated<RecordTypes> types = nodes.getFirst().types();
        types.execute(all -> {
                    all.tags().add("cleared");
                    all.longs().putAll(Map.of(7L, 7L, 0L, 7L));
                })
                .join();
        types.execute(all -> {
                    all.tags().clear();
                    all.longs().remove(7L);
                })
                .join();
        types.execute(all -> copy(RecordTypes.entries(), all)).join();

        Replicated<First.Shop> shop = nodes.getLast().shop();
        shop.execute(all -> {
                    all.orders().put(1, new First.Order(List.of(new First.Line("lamp")), new First.Cash(12_000)));
                    all.orders().put(2, new First.Order(List.of(), new First.Cash(0)));
                    all.shelves().add(new First.Shelf("a"));
                })
                .join();
        shop.execute(all -> all.orders().get(1).lines().add(new First.Line("desk")))
                .join();
        contend(nodes);
    }

    /** Leaves commands that lose in the log, and commands that build on others. Some have scanned their map. */
    private static void contend(List<Node<First.Shop>> nodes) {
        AtomicInteger runs = new AtomicInteger();
        List<CompletableFuture<?>> sales = new ArrayList<>();
        for (int sale = 1; sale <= RecordFixture.SALES_PER_NODE; sale++) {
            boolean scans = sale % 3 == 0;
            for (Node<First.Shop> node : nodes) {
                sales.add(node.shop().execute(all -> {
                    runs.incrementAndGet();
                    long before = scans
                            ? all.counters().values().stream().reduce(0L, Long::sum)
                            : all.counters().getOrDefault(SALES, 0L);
                    all.counters().put(SALES, before + 1);
                }));
            }
            if (sale % 4 == 0) {
                sales.forEach(CompletableFuture::join);
            }
        }
        if (runs.get() == sales.size()) {
            throw new IllegalStateException("No update has met a conflict. Run the script again");
        }
    }

    private static List<Node<Shop>> writeSecondVersion(RecordFixture cluster) throws Exception {
        cluster.close();
        List<Node<Shop>> nodes = cluster.startAll(Shop.class);
        Shop entries = RecordFixture.shopAfter(2);
        // The first order keeps the bytes of the first version.
        entries.orders().remove(1);
        nodes.getFirst().shop().execute(all -> copy(entries, all)).join();
        nodes.forEach(node -> node.node().readBarrier().join());
        return nodes;
    }

    private static void takeSnapshot(Node<?> node) {
        node.node().readBarrier().join();
        node.node().admin().takeSnapshot(DEADLINE).join();
    }

    @SuppressWarnings("unchecked") // Both records have the same type.
    private static <S extends Record> void copy(S from, S to) {
        for (RecordComponent component : from.getClass().getRecordComponents()) {
            if (valueOf(component, from) instanceof Map<?, ?> map) {
                ((Map<Object, Object>) valueOf(component, to)).putAll(map);
            } else {
                ((Set<Object>) valueOf(component, to)).addAll((Set<?>) valueOf(component, from));
            }
        }
    }
}
