package io.zab.record.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.zab.record.state.Tree.Difference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the tree with a {@link TreeMap}. The simulator's maps are too small to split a page. */
class TreeTest {
    private static final byte[] VALUE = {1};
    private static final byte[] LARGE_VALUE = new byte[600_000];

    /** Ways to turn a number into a key. */
    enum Shape {
        NUMBERS,
        /** The empty key, keys that are prefixes of others, and bytes of both signs. */
        PREFIXES,
        /** The same, around the lengths that are compared as words. */
        WORDS,
        LONG_SHARED_PREFIX,
        AROUND_THE_PACKED_LIMIT,
        FEW_LONG;

        Key key(int number) {
            byte[] digits = ByteBuffer.allocate(4).putInt(number).array();
            return new Key(
                    switch (this) {
                        case NUMBERS -> digits;
                        case PREFIXES -> {
                            byte[] bits = new byte[31 - Integer.numberOfLeadingZeros(number + 1)];
                            for (int at = 0; at < bits.length; at++) {
                                bits[at] = (byte) -(((number + 1) >> at) & 1);
                            }
                            yield bits;
                        }
                        case WORDS -> {
                            byte[] bits = PREFIXES.key(number).bytes();
                            yield ByteBuffer.allocate(6 + bits.length)
                                    .put(6, bits)
                                    .array();
                        }
                        case LONG_SHARED_PREFIX ->
                            ByteBuffer.allocate(204).put(200, digits).array();
                        case AROUND_THE_PACKED_LIMIT ->
                            Arrays.copyOf(digits, PackedKeys.PACKED_BYTES_MAX - 1 + number % 3);
                        case FEW_LONG -> Arrays.copyOf(digits, number % 97 == 0 ? 70_000 : 4);
                    });
        }
    }

    private record Version(Tree tree, TreeMap<Key, Cell> model) {}

    private final Random random = new Random(1);
    private final TreeMap<Key, Cell> model = new TreeMap<>();
    private Tree tree = Tree.empty();
    private long revision;

    @ParameterizedTest
    @EnumSource
    void agreesWithATreeMapWhileItGrowsAndShrinks(Shape shape) {
        List<Version> versions = new ArrayList<>(List.of(new Version(tree, new TreeMap<>())));
        for (int round = 0; round < 40; round++) {
            int next = random.nextInt(6_000);
            int stride = random.nextInt(3) - 1;
            Map<Key, Step> command = random.nextBoolean() ? new HashMap<>() : null;
            for (int left = 1 << random.nextInt(13); left > 0; left--) {
                next = stride == 0 ? random.nextInt(6_000) : Math.floorMod(next + stride, 6_000);
                Key key = shape.key(next);
                boolean put = random.nextInt(10) < (round % 20 < 12 ? 9 : 1);
                if (command == null) {
                    change(key, put);
                } else {
                    command.put(key, new Step(key, Step.Seen.NOTHING, true, put ? newValue() : null));
                }
            }
            if (command != null) {
                apply(command.values(), random.nextInt(4) == 0 ? 0 : ++revision);
            }
            if (random.nextInt(3) == 0) {
                int from = random.nextInt(model.size() + 1);
                removeRange(from, Math.min(model.size(), from + (1 << random.nextInt(12))));
            }
            Version version = new Version(tree, new TreeMap<>(model));
            check(version);
            checkQueries(shape);
            checkDifferences(versions.getLast(), version, shape);
            checkDifferences(version, versions.get(random.nextInt(versions.size())), shape);
            versions.add(version);
        }
        assertThat(versions).anyMatch(version -> version.tree.root.height == 2);
        versions.forEach(TreeTest::check);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 15, 39, 40, 41, 55, 56, 80, 81, 1_600, 1_601, 1_641, 5_000})
    void buildsFromAscendingKeysAndEmptiesKeyByKey(int size) {
        Tree.Builder builder = new Tree.Builder();
        for (int at = 0; at < size; at++) {
            Key key = Shape.AROUND_THE_PACKED_LIMIT.key(at);
            model.put(key, new Cell(random.nextInt(1_000), VALUE));
            builder.add(key.bytes(), model.get(key).revision(), VALUE);
        }
        tree = builder.build();
        List<Key> keys = new ArrayList<>(model.keySet());
        Collections.shuffle(keys, random);
        for (Key key : keys) {
            if (model.size() < 100 || model.size() % 200 == 0 || model.size() == size) {
                check(new Version(tree, model));
            }
            change(key, false);
        }
        assertThat(tree).isEmpty();
        assertThat(tree.heapBytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 24, 25, 65, 511, 512, 513, 3_000})
    void storesACommandsKeysInEachGapAndOverOlderOnes(int count) {
        for (int size : List.of(0, 16, 40, 700)) {
            for (int first : List.of(0, 5_001, 50_000_000)) {
                model.clear();
                tree = Tree.empty();
                apply(puts(5_000, size, 5_000), ++revision);
                Version before = new Version(tree, new TreeMap<>(model));
                apply(puts(first, count, 1), ++revision);
                check(new Version(tree, model));
                apply(puts(first, count, 1), 0);
                check(new Version(tree, model));
                check(before);
            }
        }
    }

    /** The keys are as long as packed ones can be. */
    private static List<Step> puts(int first, int count, int stride) {
        return IntStream.range(0, count)
                .mapToObj(at -> Shape.NUMBERS.key(first + at * stride).bytes())
                .map(key -> new Key(Arrays.copyOf(key, PackedKeys.PACKED_BYTES_MAX)))
                .map(key -> new Step(key, Step.Seen.NOTHING, true, VALUE))
                .toList();
    }

    @Test
    void removesEveryRangeOfASmallTree() {
        Tree full = numbers(90);
        for (int from = 0; from <= 90; from++) {
            for (int to = from; to <= 90; to++) {
                checkRemoval(full, from, to);
            }
        }
    }

    @Test
    void removesARangeOfATallTreeByCopyingFewPages() {
        Tree full = numbers(40_000);
        assertThat(full.root.height).isEqualTo(3);
        Set<Page> old = Collections.newSetFromMap(new IdentityHashMap<>());
        addPages(full.root, old);
        for (int round = 0; round < 150; round++) {
            int head = random.nextInt(1 << random.nextInt(16));
            int tail = random.nextInt(Math.min(40_000 - head, 1 << random.nextInt(17)));
            Tree rest = checkRemoval(full, head, 40_000 - tail);
            assertThat(addPages(rest.root, old)).isLessThan(20);
        }
    }

    @Test
    void aRemovalOfNothingReturnsTheSameTree() {
        Tree full = numbers(100);
        assertThat(full.remove(Shape.NUMBERS.key(100))).isSameAs(full);
        assertThat(full.removeRange(7, 7)).isSameAs(full);
        assertThat(full.removeRange(8, 7)).isSameAs(full);
    }

    @Test
    void rejectsAPositionOutsideTheTree() {
        Tree full = numbers(100);
        assertThatThrownBy(() -> full.at(100)).isInstanceOf(IndexOutOfBoundsException.class);
        assertThatThrownBy(() -> full.removeRange(0, 101)).isInstanceOf(IndexOutOfBoundsException.class);
        assertThatThrownBy(full.iterator(-1, true)::next).isInstanceOf(NoSuchElementException.class);
    }

    private void change(Key key, boolean put) {
        if (put) {
            // A draft's tree also gets cells that are older than those that they replace.
            Cell cell = new Cell(random.nextInt(8) == 0 ? 0 : ++revision, newValue());
            model.put(key, cell);
            tree = tree.put(key, cell);
        } else {
            model.remove(key);
            tree = tree.remove(key);
        }
    }

    private byte[] newValue() {
        return random.nextInt(500) == 0 ? LARGE_VALUE : new byte[random.nextInt(4)];
    }

    private void apply(Collection<Step> steps, long written) {
        for (Step step : steps) {
            model.compute(step.key(), (_, _) -> step.value() == null ? null : new Cell(written, step.value()));
        }
        tree = Part.ofKeys(0, steps).applyTo(tree, written);
    }

    private void removeRange(int from, int to) {
        new ArrayList<>(model.keySet()).subList(from, to).forEach(model::remove);
        tree = tree.removeRange(from, to);
    }

    private static Tree numbers(int size) {
        Tree numbers = Tree.empty();
        for (int at = 0; at < size; at++) {
            numbers = numbers.put(Shape.NUMBERS.key(at), new Cell(at, VALUE));
        }
        return numbers;
    }

    private static Tree checkRemoval(Tree numbers, int from, int to) {
        Tree rest = numbers.removeRange(from, to);
        checkPage(rest.root, true);
        int position = 0;
        for (Tree.Node node : rest) {
            assertEquals(
                    position < from ? position : position + to - from,
                    node.value().revision());
            position++;
        }
        assertEquals(numbers.size() - (to - from), position);
        return rest;
    }

    /** Returns how many pages were new. */
    private static int addPages(Page page, Set<Page> known) {
        if (!known.add(page)) {
            return 0;
        }
        int added = 1;
        for (int at = 0; page.height > 0 && at < page.width(); at++) {
            added += addPages(page.child(at), known);
        }
        return added;
    }

    private static void check(Version version) {
        checkPage(version.tree.root, true);
        assertEquals(version.model.size(), version.tree.size());
        assertEquals(List.copyOf(version.model.entrySet()), entries(version.tree.iterator()));
    }

    private static void checkPage(Page page, boolean root) {
        assertTrue(page.width() <= Page.WIDTH_MAX);
        assertTrue(page.width() >= (!root ? Page.WIDTH_MIN : page.height > 0 ? 2 : 0));
        int size = 0;
        long newest = 0;
        long bytes = 0;
        long padding = 0;
        for (int at = 0; at < page.width(); at++) {
            if (page.height == 0) {
                byte[] key = page.keys.get(at);
                size++;
                newest = Math.max(newest, page.revision(at));
                bytes += EntryCost.of(new Key(key), page.value(at));
                padding += EntryCost.paddingOf(key.length) + EntryCost.paddingOf(page.value(at).length);
            } else {
                Page child = page.child(at);
                checkPage(child, false);
                assertEquals(page.height - 1, child.height);
                assertEquals(child.size(), page.childSize(at));
                Key bound = new Key(page.keys.get(at));
                Key first = new Key(child.keys.get(0));
                assertTrue(bound.equals(first)
                        || (bound.compareTo(first) < 0
                                && bound.bytes().length
                                        <= Math.min(first.bytes().length, PackedKeys.PACKED_BYTES_MAX)));
                assertTrue(at == 0 || highestKey(page.child(at - 1)).compareTo(bound) < 0);
                size += child.size();
                newest = Math.max(newest, child.newest());
                bytes += child.heapBytes();
                padding += child.paddingBytes();
            }
        }
        assertEquals(size, page.size());
        assertEquals(newest, page.newest());
        assertEquals(bytes, page.heapBytes());
        assertEquals(padding, page.paddingBytes());
    }

    private static Key highestKey(Page page) {
        int last = page.width() - 1;
        return page.height == 0 ? new Key(page.keys.get(last)) : highestKey(page.child(last));
    }

    private void checkQueries(Shape shape) {
        List<Key> keys = List.copyOf(model.keySet());
        List<Map.Entry<Key, Cell>> all = List.copyOf(model.entrySet());
        for (int left = 100; left > 0; left--) {
            Key key = shape.key(random.nextInt(6_001));
            int at = Collections.binarySearch(keys, key);
            assertEquals(model.get(key), tree.get(key));
            assertEquals(at < 0 ? Tree.ABSENT : model.get(key).revision(), tree.revisionOf(key));
            assertEquals(at < 0 ? ~at : at, tree.countBelow(key, false));
            assertEquals(at < 0 ? ~at : at + 1, tree.countBelow(key, true));
        }
        for (int left = 10; left > 0; left--) {
            int from = random.nextInt(all.size() + 1);
            int to = Math.min(all.size(), from + random.nextInt(1 << random.nextInt(13)));
            List<Map.Entry<Key, Cell>> range = all.subList(from, to);
            long newest = range.stream()
                    .mapToLong(entry -> entry.getValue().revision())
                    .max()
                    .orElse(0);
            assertEquals(false, tree.anyNewer(from, to, newest, _ -> true));
            assertEquals(newest > 0, tree.anyNewer(from, to, Math.max(0, newest - 1), _ -> true));
            long base = random.nextLong(newest + 1);
            List<Key> visited = new ArrayList<>();
            assertEquals(false, tree.anyNewer(from, to, base, node -> !visited.add(node.key())));
            assertEquals(
                    range.stream()
                            .filter(entry -> entry.getValue().revision() > base)
                            .map(Map.Entry::getKey)
                            .toList(),
                    visited);
        }
        int middle = random.nextInt(all.size() + 1);
        assertEquals(all.subList(middle, all.size()), entries(tree.iterator(middle, false)));
        assertEquals(all.subList(0, middle).reversed(), entries(tree.iterator(middle - 1, true)));
    }

    private void checkDifferences(Version before, Version after, Shape shape) {
        TreeSet<Key> keys = new TreeSet<>(before.model.keySet());
        keys.addAll(after.model.keySet());
        List<Difference> all = keys.stream()
                .map(key -> new Difference(key, before.model.get(key), after.model.get(key)))
                .filter(difference -> !Objects.equals(difference.before(), difference.after()))
                .toList();
        for (int bounds = 0; bounds < 4; bounds++) {
            Key low = bounds % 2 == 0 ? null : shape.key(random.nextInt(6_000));
            Key high = bounds < 2 ? null : shape.key(random.nextInt(6_000));
            List<Difference> found = new ArrayList<>();
            before.tree.differences(after.tree, low, high).forEach(found::add);
            assertEquals(
                    all.stream()
                            .filter(each -> low == null || each.key().compareTo(low) >= 0)
                            .filter(each -> high == null || each.key().compareTo(high) < 0)
                            .toList(),
                    found);
        }
    }

    private static List<Map.Entry<Key, Cell>> entries(Iterator<Tree.Node> nodes) {
        List<Map.Entry<Key, Cell>> entries = new ArrayList<>();
        nodes.forEachRemaining(node -> entries.add(Map.entry(node.key(), node.value())));
        return entries;
    }
}
