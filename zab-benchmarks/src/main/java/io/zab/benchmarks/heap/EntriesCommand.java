package io.zab.benchmarks.heap;

import io.zab.Replicated;
import io.zab.ZabNode;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Subcommand;
import io.zab.transport.InMemoryNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code entries} command. It runs a lone voter in this JVM. */
@Command(
        name = "entries",
        description = "Measures a record's heap for each entry from Long to Long, and a local read of a hot key.",
        showDefaultValues = true)
public final class EntriesCommand extends Subcommand {
    private static final int ENTRIES_PER_UPDATE = 10_000;
    private static final int READS_PER_CLOCK_READING = 1_000;
    private static final int TURNS = 5;

    /** An odd factor gives distinct keys in no order. */
    private static final long SCATTER = 0x9E3779B97F4A7C15L;

    record Numbers(NavigableMap<Long, Long> values) {}

    @Option(names = "--entries", description = "The size of the map.")
    private int entries = 1_000_000;

    @Option(names = "--seconds", description = "The length of each of five turns of reads. One more warms up.")
    private double seconds = 1;

    @Option(names = "--dir", description = "Directory on a real disk for temporary data.")
    private Path directory = Path.of("target", "benchmark-data");

    @Override
    protected int run(CommandLine commandLine) throws Exception {
        Options.positive(commandLine, "--entries", entries);
        Duration turn = Options.duration(commandLine, "--seconds", seconds);
        DataDirectory data = new DataDirectory(commandLine, directory);
        MarkdownTable table =
                new MarkdownTable(1, "Inserted | readLocal() and get of a hot key, ns | Heap per entry, bytes");
        table.add("In ascending order", data.inSubdirectory(folder -> measure(1, turn, folder)));
        table.add("In no order", data.inSubdirectory(folder -> measure(SCATTER, turn, folder)));
        commandLine
                .getOut()
                .printf("%s; --entries %d%n%s", data.describeMachine(), entries, table)
                .flush();
        return 0;
    }

    private String measure(long keyFactor, Duration turn, Path folder) throws Exception {
        Replicated<Numbers> numbers = Replicated.of(1, "numbers", Numbers.class);
        try (ZabNode node = ZabNode.builder()
                .id(1)
                .peers("1=localhost:1")
                .transport(new InMemoryNetwork().transport(1))
                .dataDir(folder)
                .proposeTimeout(Waits.LIMIT)
                .mount(numbers.mount())
                .start()) {
            node.awaitReady(Waits.LIMIT);
            for (long first = 0; first < entries; first += ENTRIES_PER_UPDATE) {
                long[] values = LongStream.range(first, Math.min(entries, first + ENTRIES_PER_UPDATE))
                        .toArray();
                Waits.get(numbers.execute(
                        all -> LongStream.of(values).forEach(value -> all.values.put(value * keyFactor, value))));
            }
            long hot = entries / 2;
            List<Double> nanos = new ArrayList<>();
            for (int i = 0; i <= TURNS; i++) {
                nanos.add(nanosPerRead(numbers, hot * keyFactor, hot, turn));
            }
            return Figures.spread(nanos.subList(1, nanos.size()), Double::doubleValue) + " | "
                    + Figures.number((double) retainedBytes(node, numbers) / entries);
        }
    }

    private static double nanosPerRead(Replicated<Numbers> numbers, Long key, Long expected, Duration turn) {
        long began = System.nanoTime();
        long reads = 0;
        do {
            for (int i = 0; i < READS_PER_CLOCK_READING; i++) {
                Long found = numbers.readLocal().join().values.get(key);
                if (!expected.equals(found)) {
                    throw new IllegalStateException("The hot key has " + found + " instead of " + expected);
                }
            }
            reads += READS_PER_CLOCK_READING;
        } while (System.nanoTime() - began < turn.toNanos());
        return (double) (System.nanoTime() - began) / reads;
    }

    /** Returns the heap that an old view alone retains once the map is cleared. That leaves out the node's buffers. */
    private long retainedBytes(ZabNode node, Replicated<Numbers> numbers) throws Exception {
        AtomicReference<Numbers> view = new AtomicReference<>(Waits.get(numbers.read()));
        Waits.get(numbers.execute(all -> all.values.clear()));
        Waits.get(numbers.execute(all -> all.values.put(0L, 0L)));
        Waits.get(node.admin().takeSnapshot(Waits.LIMIT));
        long withView = HeapCommand.liveBytes();
        view.set(Waits.get(numbers.read()));
        long retained = withView - HeapCommand.liveBytes();
        if (retained < (long) entries * Long.BYTES) {
            throw new IllegalStateException("The old view retained only " + retained + " bytes. Raise --entries");
        }
        return retained;
    }
}
