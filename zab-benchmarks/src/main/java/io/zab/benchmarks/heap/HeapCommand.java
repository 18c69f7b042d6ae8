package io.zab.benchmarks.heap;

import io.zab.Codec;
import io.zab.Snapshot;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.support.Subcommand;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code heap} command. It measures the manual's state machine: a {@link TreeMap} that {@code snapshot()} copies. */
@Command(
        name = "heap",
        description = "Measures the pause and the heap of a snapshot that copies a map.",
        showDefaultValues = true)
public final class HeapCommand extends Subcommand {
    private static final int WARM_UP_COPIES = 3;
    private static final int COPIES = 9;

    record State(Map<String, String> guests) {}

    @Option(names = "--entries", split = ",", description = "The sizes of the map.")
    private List<Integer> entries = List.of(100_000, 5_000_000);

    @Override
    protected int run(CommandLine commandLine) throws IOException {
        MarkdownTable table = new MarkdownTable(
                1,
                "Entries | State, MiB | With a snapshot in progress, MiB | Snapshot file, MiB | Median pause, ms | Longest pause, ms");
        for (int size : entries) {
            table.add(measure(size));
        }
        commandLine.getOut().print(table);
        commandLine.getOut().flush();
        return 0;
    }

    private static String measure(int size) throws IOException {
        long empty = liveBytes();
        TreeMap<String, String> guests = new TreeMap<>();
        for (int i = 0; i < size; i++) {
            // An odd factor gives distinct keys in no order, as commands would.
            guests.put("seat-" + Integer.toUnsignedString(i * 0x9E3779B1), "guest-" + i + "@example.com");
        }
        long state = liveBytes() - empty;

        double[] millis = new double[COPIES];
        for (int i = -WARM_UP_COPIES; i < COPIES; i++) {
            long began = System.nanoTime();
            Snapshot view = snapshot(guests);
            millis[Math.max(0, i)] = (System.nanoTime() - began) / 1e6;
            Reference.reachabilityFence(view);
        }
        Arrays.sort(millis);

        Probe file = new Probe();
        Snapshot view = snapshot(guests);
        view.writeTo(new DataOutputStream(file));
        Reference.reachabilityFence(view);
        Reference.reachabilityFence(guests);
        return String.format(
                Locale.ROOT,
                "%,d | %,d | %,d | %,d | %,.1f | %,.1f",
                size,
                state >> 20,
                (file.liveAtFirstByte - empty) >> 20,
                file.bytes >> 20,
                millis[COPIES / 2],
                millis[COPIES - 1]);
    }

    private static Snapshot snapshot(TreeMap<String, String> guests) {
        State copy = new State(new TreeMap<>(guests));
        return out -> Codec.records(State.class).write(copy, out);
    }

    static long liveBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    /** Measures the heap when the codec has sorted the entries, and begins to write. */
    private static final class Probe extends OutputStream {
        long liveAtFirstByte;
        long bytes;

        @Override
        public void write(int value) {
            count(1);
        }

        @Override
        public void write(byte[] values, int offset, int length) {
            count(length);
        }

        private void count(int length) {
            if (bytes == 0) {
                liveAtFirstByte = liveBytes();
            }
            bytes += length;
        }
    }
}
