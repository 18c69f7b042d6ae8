package io.zab.benchmarks.heap;

import com.google.gson.Gson;
import io.zab.ZabNode;
import io.zab.benchmarks.heap.SeatsState.Book;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.transport.InMemoryNetwork;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;

/** The process that {@link PauseCommand} measures: a lone voter, and one caller that waits for each write. */
public final class PauseNode {
    static final Duration DEADLINE = Duration.ofMinutes(10);
    private static final int SEATS_PER_COMMAND = 1000;

    /** The longest write of a period, and the time of the garbage collections during that write. */
    record Longest(double millis, long collectionMillis) {}

    /** One snapshot, and an equally long period without one. */
    record Round(Longest during, Longest without, double snapshotMillis) {}

    /** @param heapBytes what the live heap has gained since the empty node was ready */
    record Result(List<Round> rounds, long heapBytes) {}

    private final List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
    private final Random random = new Random(1);
    private final Form.Seats seats;
    private final int entries;

    private PauseNode(Form form, int entries) {
        seats = form.create();
        this.entries = entries;
    }

    /** The arguments are the form, the number of entries, the number of rounds and the data directory. */
    public static void main(String[] args) throws Exception {
        ChildJvm.listenToParent(_ -> {});
        new PauseNode(Form.valueOf(args[0]), Integer.parseInt(args[1]))
                .run(Integer.parseInt(args[2]), Path.of(args[3]));
    }

    private void run(int count, Path directory) throws Exception {
        List<Round> rounds = new ArrayList<>();
        try (ZabNode node = ZabNode.builder()
                .id(1)
                .peers("1=localhost:1")
                .transport(new InMemoryNetwork().transport(1))
                .dataDir(directory)
                .proposeTimeout(DEADLINE)
                .mount(seats.mount())
                .start()) {
            node.awaitReady(DEADLINE);
            long empty = HeapCommand.liveBytes();
            for (int first = 0; first < entries; first += SEATS_PER_COMMAND) {
                seats.write()
                        .apply(new Book(first, Math.min(SEATS_PER_COMMAND, entries - first), first))
                        .get();
            }
            for (int i = 0; i < count; i++) {
                rounds.add(round(node));
            }
            ChildJvm.reply(new Gson().toJson(new Result(rounds, HeapCommand.liveBytes() - empty)));
        }
    }

    private Round round(ZabNode node) throws Exception {
        long began = System.nanoTime();
        var snapshot = node.admin().takeSnapshot(DEADLINE);
        Longest during = writeUntil(snapshot::isDone);
        snapshot.get();
        long ended = System.nanoTime();
        Longest without = writeUntil(() -> System.nanoTime() - ended > ended - began);
        return new Round(during, without, (ended - began) / 1e6);
    }

    private Longest writeUntil(BooleanSupplier done) throws Exception {
        Longest longest = new Longest(0, 0);
        do {
            long began = System.nanoTime();
            long collected = collectionMillis();
            // The guest changes, because a record does not write a value that is unchanged.
            int size = seats.write()
                    .apply(new Book(random.nextInt(entries), 1, random.nextInt(entries)))
                    .get();
            double millis = (System.nanoTime() - began) / 1e6;
            if (size != entries) {
                throw new IllegalStateException("the state has " + size + " entries instead of " + entries);
            }
            if (millis > longest.millis()) {
                longest = new Longest(millis, collectionMillis() - collected);
            }
        } while (!done.getAsBoolean());
        return longest;
    }

    private long collectionMillis() {
        long millis = 0;
        for (GarbageCollectorMXBean collector : collectors) {
            millis += collector.getCollectionTime();
        }
        return millis;
    }
}
