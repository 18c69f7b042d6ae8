package io.zab.record.state;

import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one version of a map: an immutable B+ tree. An update copies one path of {@linkplain Page pages} and shares the
 * rest. The shape depends on the tree's history, so it differs between nodes, and is in no format.
 *
 * <p>An entry's position is the number of lower keys. A range of positions includes {@code from} and excludes {@code to}, and is
 * empty if they have crossed.
 *
 * <p>{@link io.zab.collect.PersistentMap} remains for states made of objects. This tree owes its density to keys that are bytes,
 * which such a state would have to encode for each lookup, and its pages carry revisions and costs that only a record has.
 */
public final class Tree implements Iterable<Tree.Node> {
    static final long ABSENT = -1;

    private static final Tree EMPTY = new Tree(Page.EMPTY);

    /** One entry. It keeps its whole leaf reachable. */
    public static final class Node {
        private final Page leaf;
        private final int index;

        private Node(Page leaf, int index) {
            this.leaf = leaf;
            this.index = index;
        }

        public Key key() {
            return new Key(leaf.keys.get(index));
        }

        public Cell value() {
            return leaf.cell(index);
        }
    }

    /** A key whose cell differs between two trees. A cell is null where the key is absent. */
    public record Difference(
            Key key, @Nullable Cell before, @Nullable Cell after) {}

    /** Builds a tree from strictly ascending keys, a leaf at a time. */
    static final class Builder {
        private final byte[][] keys = new byte[Page.WIDTH_MAX][];
        private final Object[] values = new Object[Page.WIDTH_MAX];
        private final long[] revisions = new long[Page.WIDTH_MAX];
        private int count;
        private Page root = Page.EMPTY;

        void add(byte[] key, long revision, byte[] value) {
            keys[count] = key;
            values[count] = value;
            revisions[count] = revision;
            if (++count == keys.length) {
                flush();
            }
        }

        private void flush() {
            PackedKeys packed = PackedKeys.of(Arrays.copyOf(keys, count));
            root = Page.concat(root, Page.of(0, packed, Arrays.copyOf(values, count), Arrays.copyOf(revisions, count)));
            count = 0;
        }

        Tree build() {
            flush();
            return new Tree(root);
        }
    }

    final Page root;

    private Tree(Page root) {
        this.root = root;
    }

    public static Tree empty() {
        return EMPTY;
    }

    public int size() {
        return root.size();
    }

    /** Returns the sum of the entries' {@linkplain EntryCost sizes}, in constant time. */
    public long heapBytes() {
        return root.heapBytes();
    }

    /** Returns what this JVM's collector wastes beside the entries, in constant time. */
    public long paddingBytes() {
        return root.paddingBytes();
    }

    public @Nullable Cell get(Key key) {
        Page leaf = leafFor(key);
        int at = leaf.keys.search(key.bytes());
        return at < 0 ? null : leaf.cell(at);
    }

    /** Returns a key's revision, or {@link #ABSENT}. Unlike {@link #get} it does not touch the value, which is rarely cached. */
    long revisionOf(Key key) {
        Page leaf = leafFor(key);
        int at = leaf.keys.search(key.bytes());
        return at < 0 ? ABSENT : leaf.revision(at);
    }

    private Page leafFor(Key key) {
        Page page = root;
        while (page.height > 0) {
            page = page.child(page.childFor(key.bytes()));
        }
        return page;
    }

    /** Returns the number of keys below {@code key}, and counts that key too if it is present and {@code inclusive}. */
    public int countBelow(Key key, boolean inclusive) {
        int count = 0;
        Page page = root;
        while (page.height > 0) {
            int child = page.childFor(key.bytes());
            for (int at = 0; at < child; at++) {
                count += page.childSize(at);
            }
            page = page.child(child);
        }
        int at = page.keys.search(key.bytes());
        return count + (at < 0 ? ~at : inclusive ? at + 1 : at);
    }

    public Node at(int position) {
        int rest = Objects.checkIndex(position, size());
        Page page = root;
        while (page.height > 0) {
            int at = 0;
            while (rest >= page.childSize(at)) {
                rest -= page.childSize(at++);
            }
            page = page.child(at);
        }
        return new Node(page, rest);
    }

    /**
     * Returns whether a range has an entry above this revision that passes a test. It tests such entries in order until one
     * passes, and skips the pages that have none.
     */
    public boolean anyNewer(int from, int to, long revision, Predicate<Node> test) {
        return from < to && anyNewer(root, from, to, revision, test);
    }

    private static boolean anyNewer(Page page, int from, int to, long revision, Predicate<Node> test) {
        if (page.newest() <= revision) {
            return false;
        }
        for (int at = 0, start = 0; at < page.width() && start < to; at++) {
            int end = start + (page.height == 0 ? 1 : page.childSize(at));
            if (end > from
                    && (page.height == 0
                            ? page.revision(at) > revision && test.test(new Node(page, at))
                            : anyNewer(page.child(at), from - start, to - start, revision, test))) {
                return true;
            }
            start = end;
        }
        return false;
    }

    public Tree put(Key key, Cell cell) {
        return new Tree(root.put(key.bytes(), cell.value(), cell.revision()).asRoot());
    }

    /** Stores the values of steps with distinct keys, which it sorts. Keys that share a page share its copy. */
    Tree putAll(Step[] puts, long revision) {
        Arrays.sort(puts, (first, second) -> first.key().compareTo(second.key()));
        Page page = root;
        for (int from = 0; from < puts.length; from += Page.PUTS_MAX) {
            page = page.putAll(puts, from, Math.min(puts.length, from + Page.PUTS_MAX), revision)
                    .asRoot();
        }
        return puts.length == 0 ? this : new Tree(page);
    }

    public Tree remove(Key key) {
        Page rest = root.remove(key.bytes());
        return rest.size() == size() ? this : new Tree(rest.asRoot());
    }

    /** Removes a range of any size, in logarithmic time. */
    public Tree removeRange(int from, int to) {
        if (from >= to) {
            return this;
        }
        Objects.checkFromToIndex(from, to, size());
        return new Tree(Page.concat(root.head(from), root.tail(to)).asRoot());
    }

    @Override
    public Iterator<Node> iterator() {
        return iterator(0, false);
    }

    /** Iterates from a position to an end of the tree. It is empty if no entry has that position. */
    public Iterator<Node> iterator(int first, boolean descending) {
        int step = descending ? -1 : 1;
        return new Iterator<>() {
            private int position = first;
            private Page leaf = Page.EMPTY;
            private int index;

            @Override
            public boolean hasNext() {
                return position >= 0 && position < size();
            }

            @Override
            public Node next() {
                if (index < 0 || index >= leaf.width()) {
                    if (!hasNext()) {
                        throw new NoSuchElementException();
                    }
                    Node found = at(position);
                    leaf = found.leaf;
                    index = found.index;
                }
                position += step;
                index += step;
                return new Node(leaf, index - step);
            }
        };
    }

    /**
     * Returns how a later tree differs from this one, in the order of the keys. It skips the pages that they share, so it costs
     * as much as the changes between the bounds.
     *
     * @param low the lowest key to compare, or null for no bound
     * @param high the lowest key above those to compare, or null for no bound
     */
    public Iterable<Difference> differences(Tree later, @Nullable Key low, @Nullable Key high) {
        return () -> new TreeDifferences(root, later.root, low, high);
    }
}
