package io.zab.record.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Jvms;
import io.zab.codec.MapCodec;
import io.zab.codec.RecordSchema;
import io.zab.heap.ArrayLayout;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares {@link EntryCost} with the live heap, in a JVM of its own. */
@Tag("long")
@Timeout(300)
class TreeHeapTest {
    private static final int ENTRIES = 60_000;

    record Numbers(Map<Long, Long> numbers) {}

    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseCompressedOops", "-XX:-UseCompressedOops"})
    void noShapeOfATreeTakesMoreThanItsEstimate(String references, @TempDir Path folder) throws Exception {
        Path log = folder.resolve("output");
        // Without the last flag, a full collection leaves some dead objects in place.
        List<String> flags = List.of("-Xmx256m", references, "-XX:+UseSerialGC", "-XX:MarkSweepDeadRatio=0");
        Process process = Jvms.builder(flags, TreeHeapTest.class)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(4, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(log)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    public static void main(String[] args) {
        MapCodec codec = RecordSchema.of(Numbers.class).maps().getFirst();
        assertThat(narrowest(codec, _ -> 8, 8).size()).isPositive(); // It loads the classes.
        assertThat(liveBytes()).isPositive();
        double most = ArrayLayout.WIDE_REFERENCES ? 66 : 60;
        assertThat(measure("Long to Long, random puts and removals", () -> churned(codec)))
                .isLessThan(most);
        assertThat(measure("Long to Long, narrowest pages", () -> narrowest(codec, _ -> 8, 8)))
                .isLessThan(most);

        // A length of 8n + 1 loses the most to alignment.
        measure("short keys", () -> narrowest(codec, _ -> 14, 1));
        measure("the longest packed keys", () -> narrowest(codec, _ -> PackedKeys.PACKED_BYTES_MAX, 1));
        measure("long keys", () -> narrowest(codec, _ -> PackedKeys.PACKED_BYTES_MAX + 1, 1));
        measure("a long key in each page", () -> narrowest(codec, at -> at % 20 == 1 ? 65 : 59, 1));
    }

    private static Tree churned(MapCodec codec) {
        Random random = new Random(1);
        Tree tree = Tree.empty();
        for (int step = 0; step < 6 * ENTRIES; step++) {
            long number = random.nextInt(3 * ENTRIES);
            Key key = new Key(codec.encodeKey(number));
            tree = step < 3 * ENTRIES
                    ? tree.put(key, new Cell(step, codec.encodeValue(number, 100)))
                    : tree.remove(key);
        }
        return tree;
    }

    /** Ascending puts leave pages of 20 entries, and each then loses four. */
    private static Tree narrowest(MapCodec codec, IntUnaryOperator keyLength, int valueLength) {
        Tree tree = Tree.empty();
        for (int at = 0; at < ENTRIES; at++) {
            Key key = new Key(Arrays.copyOf(codec.encodeKey((long) at), keyLength.applyAsInt(at)));
            tree = tree.put(key, new Cell(at, new byte[valueLength]));
        }
        for (int at = ENTRIES - 1; at >= 0; at -= 5) {
            tree = tree.remove(tree.at(at).key());
        }
        return tree;
    }

    /** Returns the bytes per entry. */
    private static double measure(String name, Supplier<Tree> build) {
        long before = liveBytes();
        Tree tree = build.get();
        double taken = (double) (liveBytes() - before) / tree.size();
        double estimate = (double) EntryCost.inThisJvm(new Table(tree, 1, 0)) / tree.size();
        System.out.println(name + ": " + Math.round(taken) + " bytes per entry, estimated " + Math.round(estimate));
        assertThat(taken).as(name).isBetween(estimate * 2 / 3, estimate);
        return taken;
    }

    private static long liveBytes() {
        System.gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .map(MemoryPoolMXBean::getCollectionUsage)
                .filter(Objects::nonNull)
                .mapToLong(usage -> usage.getUsed())
                .sum();
    }
}
