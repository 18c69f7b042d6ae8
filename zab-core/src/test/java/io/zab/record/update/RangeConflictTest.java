package io.zab.record.update;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.record.state.Patch;
import io.zab.record.state.PatchFormat;
import java.math.BigDecimal;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which writes of another node make a read of a range run again, and which deletions fit a command. */
class RangeConflictTest {
    record Store(NavigableMap<Integer, String> map, NavigableMap<BigDecimal, String> prices) {}

    interface Read extends Function<NavigableMap<Integer, String>, Object> {}

    interface Write extends Consumer<NavigableMap<Integer, String>> {}

    /** The map begins with the keys 10, 20, ... 90. */
    record Case(String name, Read read, Write harmless, Write conflicting) {
        @Override
        public String toString() {
            return name;
        }
    }

    private final Commands<Store> commands = new Commands<>(Store.class);

    private static Write put(int key) {
        return map -> map.put(key, "new");
    }

    private static Write remove(int key) {
        return map -> map.remove(key);
    }

    private static Write move(int from, int to) {
        return map -> map.put(to, map.remove(from));
    }

    private static Object clear(Map<?, ?> range) {
        range.clear();
        return "";
    }

    static Stream<Case> cases() {
        return Stream.of(
                new Case("last entry", map -> map.headMap(35, false).lastEntry(), put(25), put(32)),
                new Case("last entry's value", map -> map.lastEntry(), put(80), put(90)),
                new Case("first key", map -> map.firstKey(), put(10), move(10, 11)),
                new Case("gap before a key", map -> map.ceilingKey(12), put(11), put(12)),
                new Case("gap behind a key", map -> map.lowerKey(18), put(18), put(17)),
                new Case("no key", map -> map.higherKey(90), put(90), put(1000)),
                new Case("poll", map -> map.pollFirstEntry(), put(11), put(5)),
                new Case("emptiness", map -> map.isEmpty(), put(10), NavigableMap::clear),
                new Case("emptiness of the values", map -> map.values().isEmpty(), put(100), remove(10)),
                new Case("size", map -> map.size(), move(10, 11), remove(90)),
                new Case("size of a range", map -> map.subMap(10, 35).size(), put(35), put(34)),
                new Case("loop", map -> map.subMap(10, 35).toString(), remove(40), move(20, 21)),
                new Case("loop's removed key", map -> map.subMap(10, 35).toString(), put(9), remove(20)),
                new Case("stream", map -> map.values().stream().findFirst(), put(11), put(10)),
                new Case("stream of keys", map -> map.keySet().stream().findFirst(), put(11), put(9)),
                new Case(
                        "descending stream",
                        map -> map.reversed().entrySet().stream().limit(2).toList(),
                        put(79),
                        put(81)),
                new Case("next key", map -> map.tailMap(85).keySet().iterator().hasNext(), put(91), remove(90)),
                new Case(
                        "deletion and size", map -> clear(map.headMap(35)) + "" + map.size(), remove(20), move(20, 55)),
                new Case("deletion and loop", map -> clear(map.headMap(35)) + "" + map.firstKey(), put(5), put(36)),
                new Case("deletion of nothing", map -> clear(map.subMap(11, 19)), put(19), put(18)),
                new Case(
                        "iterator behind a deletion",
                        map -> {
                            Iterator<Integer> keys = map.tailMap(85).keySet().iterator();
                            return clear(map) + "" + keys.hasNext();
                        },
                        remove(80),
                        remove(90)));
    }

    @BeforeEach
    void fill() {
        IntStream.rangeClosed(1, 9)
                .forEach(tens -> commands.write(all -> all.map().put(10 * tens, "old")));
    }

    private boolean winsBeside(Function<Store, ?> read, Consumer<Store> write) {
        Patch patch = commands.patchOf(commands.run(read), 1);
        commands.write(all -> {
            write.accept(all);
            return "";
        });
        return commands.apply(patch);
    }

    @ParameterizedTest
    @MethodSource("cases")
    void writeBesideWhatWasReadIsNoConflict(Case each) {
        assertThat(winsBeside(
                        all -> each.read().apply(all.map()),
                        all -> each.harmless().accept(all.map())))
                .isTrue();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void writeToWhatWasReadIsAConflict(Case each) {
        assertThat(winsBeside(
                        all -> each.read().apply(all.map()),
                        all -> each.conflicting().accept(all.map())))
                .isFalse();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void beforeFormat2ACommandHasNoRangesAndStillConflicts(Case each) {
        commands.hasRanges = false;

        assertThat(
                        PatchFormat.encode(
                                commands.patchOf(commands.run(all -> each.read().apply(all.map())), 1))[1])
                .isOne();
        assertThat(winsBeside(
                        all -> each.read().apply(all.map()),
                        all -> each.conflicting().accept(all.map())))
                .isFalse();
    }

    @Test
    void missAmongDecimalsConflictsOnlyWithItsOwnNumber() {
        Function<Store, ?> miss = all -> all.prices().get(new BigDecimal("1.0"));

        assertThat(winsBeside(miss, all -> all.prices().put(new BigDecimal("1.01"), "near")))
                .isTrue();
        assertThat(winsBeside(miss, all -> all.prices().put(new BigDecimal("1.00"), "equal")))
                .isFalse();
    }

    @Test
    void deletionUpToADecimalConflictsWithAnotherScaleOfItsBound() {
        commands.write(all -> all.prices().put(BigDecimal.ZERO, "free"));

        assertThat(winsBeside(
                        all -> clear(all.prices().headMap(new BigDecimal("1.0"), true)),
                        all -> all.prices().put(new BigDecimal("1.00"), "equal")))
                .isFalse();
    }

    static Stream<Write> expiries() {
        return Stream.of(
                map -> map.headMap(100_100).clear(),
                map -> map.headMap(100_100).keySet().removeIf(_ -> true),
                map -> map.headMap(100_100, false).descendingMap().values().removeIf(_ -> true),
                map -> List.copyOf(map.headMap(100_100).keySet()).forEach(map::remove),
                map -> {
                    while (!map.isEmpty() && map.firstKey() < 100_100) {
                        map.pollFirstEntry();
                    }
                });
    }

    @ParameterizedTest
    @MethodSource("expiries")
    void neighbouringKeysAreDeletedInOneStepBesideAnAppend(Write expiry) {
        for (int next = 100; next < 110_100; next += 22_000) {
            int first = next;
            commands.write(all -> IntStream.range(first, first + 22_000)
                    .mapToObj(key -> all.map().put(key, ""))
                    .toList());
        }
        Patch patch = commands.patchOf(
                commands.run(all -> {
                    expiry.accept(all.map());
                    return "";
                }),
                1);
        commands.write(all -> all.map().put(200_000, "appended"));

        assertThat(PatchFormat.encode(patch).length).isLessThan(200);
        assertThat(commands.apply(patch)).isTrue();
        assertThat(commands.read().map().size()).isEqualTo(10_001);
        assertThat(commands.read().map().firstKey()).isEqualTo(100_100);
    }

    @Test
    void removalsBySingleKeysLeaveAKeyThatWasAddedBetweenThem() {
        List<Integer> keys =
                IntStream.range(0, 50).map(each -> 100 + 2 * each).boxed().toList();
        commands.write(all -> keys.stream().map(key -> all.map().put(key, "")).toList());

        assertThat(winsBeside(
                        all -> all.map().ceilingEntry(100) + ""
                                + keys.stream().map(all.map()::remove).toList(),
                        all -> all.map().put(151, "between")))
                .isTrue();
        assertThat(commands.read().map().tailMap(100)).containsOnlyKeys(151);
    }

    @Test
    void valueThatIsPutAgainAfterItsRangeWasDeletedIsStored() {
        commands.write(all -> {
            String kept = all.map().get(20);
            all.map().headMap(90).clear();
            return all.map().put(20, kept);
        });

        assertThat(commands.read().map()).containsOnlyKeys(20, 90);
    }

    private void fillFrom100(int count) {
        for (int next = 100; next < 100 + count; next += 10_000) {
            int first = next;
            commands.write(all -> IntStream.range(first, Math.min(first + 10_000, 100 + count))
                    .mapToObj(key -> all.map().put(key, ""))
                    .toList());
        }
    }

    private static Object clearEveryOther(Store all, int count) {
        IntStream.range(50, 50 + count)
                .forEach(half -> all.map().subMap(2 * half, 2 * half + 1).clear());
        return "";
    }

    @Test
    void sizeAcrossManyDeletionsStillNoticesAnInsertBesideThem() {
        fillFrom100(100);
        Function<Store, ?> read =
                all -> clearEveryOther(all, 50) + "" + all.map().tailMap(20).size();

        assertThat(commands.patchOf(commands.run(read), 1).parts().getFirst().ranges())
                .hasSize(1);
        assertThat(winsBeside(read, all -> move(100, 55).accept(all.map()))).isFalse();
    }

    @Test
    void manyTinyRangesTakeNoMoreOfACommandThanTheirKeys() {
        fillFrom100(140_000);

        commands.write(all -> clearEveryOther(all, 70_000));

        assertThat(commands.read().map().size()).isEqualTo(70_009);
    }

    @Test
    void batchCountsTheSizesThatItsDeletionsSplit() {
        commands.write(all -> IntStream.range(100, 200)
                .mapToObj(key -> all.map().put(key, ""))
                .toList());
        Batch<Store> batch = commands.run(all -> IntStream.range(50, 70)
                .mapToObj(half -> clear(all.map().subMap(2 * half, 2 * half + 1)))
                .toList());
        Run<Store> size = commands.run(all -> all.map().size()).runs.getFirst();
        int unsplit = (int) (batch.runs.getFirst().bytes() + size.bytes());

        assertThat(batch.add(size, unsplit + 100)).isFalse();
    }
}
