package io.zab.record.state;

import java.util.Arrays;
import java.util.Objects;

/**
 * A leaf or a branch of a {@link Tree}: a row of items, each with a key and a number, and the totals of all entries below.
 * Immutable. Its arrays have no spare capacity.
 *
 * <p><b>Invariant:</b> in a tree, all leaves have the same depth. A page has at most {@link #WIDTH_MAX} items, and unless it is
 * the root at least {@link #WIDTH_MIN}. A branch has at least two children. Its key for each {@linkplain PackedKeys#bounds bounds}
 * that child's first key, and exceeds all keys of the children before. A page that a method here returns may be too wide or too
 * narrow itself, but the pages below it are not.
 */
final class Page {
    static final int WIDTH_MAX = 40;

    /** It bounds an entry's share of the pages, on which {@link EntryCost} relies. */
    static final int WIDTH_MIN = 16;

    /** The most keys for one {@link #putAll}. A page with so many more still has offsets that fit, and splits into one branch. */
    static final int PUTS_MAX = 512;

    static final Page EMPTY = of(0, PackedKeys.of(), new Object[0], new long[0]);

    /** It is 0 for a leaf. */
    final int height;

    final PackedKeys keys;

    /** The values of a leaf, or the children of a branch. */
    private final Object[] items;

    /** The revisions of a leaf's entries, or the sizes of a branch's children. */
    private final long[] numbers;

    // The totals. Only the methods that create a page set them, and a final field of Tree publishes them.
    private int size;
    private long newest;
    private long heapBytes;
    private long paddingBytes;

    private Page(int height, PackedKeys keys, Object[] items, long[] numbers) {
        this.height = height;
        this.keys = keys;
        this.items = items;
        this.numbers = numbers;
    }

    static Page of(int height, PackedKeys keys, Object[] items, long[] numbers) {
        Page page = new Page(height, keys, items, numbers);
        page.addTotals(page, 0, items.length, 1);
        page.newest = page.newestOf(0, items.length);
        return page;
    }

    private static Page branchOf(Page... children) {
        byte[][] firstKeys = new byte[children.length][];
        long[] sizes = new long[children.length];
        for (int at = 0; at < children.length; at++) {
            firstKeys[at] = children[at].keys.get(0);
            sizes[at] = children[at].size;
        }
        Object[] items = Arrays.copyOf(children, children.length, Object[].class);
        return of(children[0].height + 1, PackedKeys.of(firstKeys), items, sizes);
    }

    private static Page leafOf(Step[] puts, int from, int to, long revision) {
        byte[][] keys = new byte[to - from][];
        Object[] values = new Object[to - from];
        long[] revisions = new long[to - from];
        for (int at = 0; at < keys.length; at++) {
            keys[at] = puts[from + at].key().bytes();
            values[at] = valueOf(puts[from + at]);
            revisions[at] = revision;
        }
        return of(0, PackedKeys.of(keys), values, revisions);
    }

    private static byte[] valueOf(Step put) {
        return Objects.requireNonNull(put.value());
    }

    int width() {
        return items.length;
    }

    /** Returns the number of entries below this page. */
    int size() {
        return size;
    }

    /** Returns the highest revision below this page, or 0. */
    long newest() {
        return newest;
    }

    long heapBytes() {
        return heapBytes;
    }

    long paddingBytes() {
        return paddingBytes;
    }

    Page child(int index) {
        return (Page) items[index];
    }

    int childSize(int index) {
        return (int) numbers[index];
    }

    byte[] value(int index) {
        return (byte[]) items[index];
    }

    long revision(int index) {
        return numbers[index];
    }

    Cell cell(int index) {
        return new Cell(revision(index), value(index));
    }

    /** Returns the index of the child in which a key belongs. */
    int childFor(byte[] key) {
        int at = keys.search(key);
        return at >= 0 ? at : Math.max(0, ~at - 1);
    }

    Page put(byte[] key, byte[] value, long revision) {
        if (height == 0) {
            int at = keys.search(key);
            return at >= 0
                    ? with(at, keys, value, revision)
                    : splice(~at, ~at, of(0, PackedKeys.of(key), new Object[] {value}, new long[] {revision}));
        }
        int at = childFor(key);
        return withChild(at, child(at).put(key, value, revision));
    }

    /**
     * Stores the values of some steps, whose keys strictly ascend, and copies a page once for all of them. It begins with the
     * highest key, so that an insertion moves no item that is still to change.
     */
    Page putAll(Step[] puts, int from, int to, long revision) {
        if (to - from == 1) {
            return put(puts[from].key().bytes(), valueOf(puts[from]), revision);
        }
        Page page = new Page(height, keys, items.clone(), numbers.clone()).deriveTotals(this, 0, 0, 0);
        for (int end = to, start; end > from; end = start) {
            byte[] key = puts[end - 1].key().bytes();
            int at = height == 0 ? keys.search(key) : childFor(key);
            if (at < 0) {
                start = ~at == 0 ? from : startOfRun(puts, from, end, ~at - 1, false);
                page = page.splice(~at, ~at, leafOf(puts, start, end, revision));
            } else if (height == 0) {
                start = end - 1;
                page.set(at, valueOf(puts[start]), revision);
            } else {
                start = at == 0 ? from : startOfRun(puts, from, end, at, true);
                Page child = child(at).putAll(puts, start, end, revision);
                if (child.width() <= WIDTH_MAX && bounds(at, child)) {
                    page.set(at, child, child.size);
                } else {
                    page = page.withChild(at, child);
                }
            }
        }
        return page;
    }

    /** Returns the first of the steps before {@code end} whose key exceeds that of an item. The last one is known to. */
    private int startOfRun(Step[] puts, int from, int end, int item, boolean orEquals) {
        int start = end - 1;
        while (start > from && keys.compare(item, puts[start - 1].key().bytes()) < (orEquals ? 1 : 0)) {
            start--;
        }
        return start;
    }

    /** Replaces an item of a page that {@link #putAll} is still creating, and whose arrays no tree has. */
    private void set(int at, Object item, long number) {
        boolean wasNewest = newestOf(at, at + 1) == newest;
        addTotals(this, at, at + 1, -1);
        items[at] = item;
        numbers[at] = number;
        addTotals(this, at, at + 1, 1);
        long added = newestOf(at, at + 1);
        newest = added >= newest ? added : wasNewest ? newestOf(0, width()) : newest;
    }

    /** Returns this same page if it lacks the key. */
    Page remove(byte[] key) {
        if (height == 0) {
            int at = keys.search(key);
            return at < 0 ? this : splice(at, at + 1, EMPTY);
        }
        int at = childFor(key);
        Page child = child(at).remove(key);
        return child.size == childSize(at) ? this : withChild(at, child);
    }

    /** Replaces a child, which it splits or merges with a neighbor if its width requires that. */
    private Page withChild(int at, Page child) {
        if (child.width() > WIDTH_MAX) {
            return splice(at, at + 1, child.parent());
        } else if (child.width() < WIDTH_MIN) {
            return at == 0
                    ? splice(0, 2, parentOf(child, child(1)))
                    : splice(at - 1, at + 1, parentOf(child(at - 1), child));
        }
        return with(at, bounds(at, child) ? keys : keys.splice(at, at + 1, child.keys.slice(0, 1)), child, child.size);
    }

    /** Returns whether a child's key also suits its replacement. */
    private boolean bounds(int at, Page replacement) {
        return replacement.size == childSize(at) || keys.bounds(at, replacement.keys);
    }

    /** Returns the root of a tree with the entries below this position. */
    Page head(int end) {
        if (end == size) {
            return this;
        } else if (height == 0) {
            return slice(0, end);
        }
        int at = 0;
        int rest = end;
        while (rest >= childSize(at)) {
            rest -= childSize(at++);
        }
        return concat(slice(0, at).asRoot(), child(at).head(rest));
    }

    /** Returns the root of a tree with the entries from this position on. */
    Page tail(int start) {
        if (start == 0) {
            return this;
        } else if (height == 0) {
            return slice(start, size);
        }
        int at = 0;
        int rest = start;
        while (rest > childSize(at)) {
            rest -= childSize(at++);
        }
        return concat(child(at).tail(rest), slice(at + 1, width()).asRoot());
    }

    /** Joins two trees. All keys of the left one are lower. */
    static Page concat(Page left, Page right) {
        return left.size == 0
                ? right
                : right.size == 0 ? left : parentOf(left, right).asRoot();
    }

    /** Adds or removes a level, if this page's width requires that of a root. */
    Page asRoot() {
        if (width() > WIDTH_MAX) {
            return parent();
        }
        return size == 0 ? EMPTY : height > 0 && width() == 1 ? child(0) : this;
    }

    /** Returns a branch above the taller page, with the entries of both. A child is too narrow only if it is the only one. */
    private static Page parentOf(Page left, Page right) {
        int end = left.width();
        if (left.height > right.height) {
            return left.splice(end - 1, end, parentOf(left.child(end - 1), right))
                    .parent();
        } else if (left.height < right.height) {
            return right.splice(0, 1, parentOf(left, right.child(0))).parent();
        }
        return end >= WIDTH_MIN && right.width() >= WIDTH_MIN
                ? branchOf(left, right)
                : left.splice(end, end, right).parent();
    }

    /** Returns a branch with this page, or with its equal parts if it is too wide. */
    private Page parent() {
        Page[] parts = new Page[Math.ceilDiv(width(), WIDTH_MAX)];
        for (int at = 0; at < parts.length; at++) {
            parts[at] =
                    parts.length == 1 ? this : slice(width() * at / parts.length, width() * (at + 1) / parts.length);
        }
        return branchOf(parts);
    }

    private Page slice(int from, int to) {
        return of(
                height,
                keys.slice(from, to),
                Arrays.copyOfRange(items, from, to),
                Arrays.copyOfRange(numbers, from, to));
    }

    private Page with(int at, PackedKeys newKeys, Object item, long number) {
        Object[] newItems = items.clone();
        newItems[at] = item;
        long[] newNumbers = numbers;
        if (numbers[at] != number) {
            newNumbers = numbers.clone();
            newNumbers[at] = number;
        }
        return new Page(height, newKeys, newItems, newNumbers).deriveTotals(this, at, at + 1, 1);
    }

    /** Replaces the items from one index up to another with those of a page. */
    private Page splice(int from, int to, Page other) {
        int added = other.width();
        int rest = width() - to;
        Object[] newItems = Arrays.copyOf(items, from + added + rest);
        System.arraycopy(other.items, 0, newItems, from, added);
        System.arraycopy(items, to, newItems, from + added, rest);
        long[] newNumbers = Arrays.copyOf(numbers, from + added + rest);
        System.arraycopy(other.numbers, 0, newNumbers, from, added);
        System.arraycopy(numbers, to, newNumbers, from + added, rest);
        return new Page(height, keys.splice(from, to, other.keys), newItems, newNumbers)
                .deriveTotals(this, from, to, added);
    }

    /** Sets the totals of a page that has replaced some items of another. It avoids the other items, which are rarely cached. */
    private Page deriveTotals(Page old, int from, int to, int added) {
        size = old.size;
        heapBytes = old.heapBytes;
        paddingBytes = old.paddingBytes;
        addTotals(old, from, to, -1);
        addTotals(this, from, from + added, 1);
        newest = Math.max(old.newest, newestOf(from, from + added));
        if (old.newestOf(from, to) == newest && newestOf(from, from + added) < newest) {
            newest = newestOf(0, width());
        }
        return this;
    }

    private void addTotals(Page source, int from, int to, int sign) {
        for (int at = from; at < to; at++) {
            if (height == 0) {
                int keyLength = source.keys.length(at);
                int valueLength = source.value(at).length;
                size += sign;
                heapBytes += sign * EntryCost.of(keyLength, valueLength);
                paddingBytes += sign * (EntryCost.paddingOf(keyLength) + EntryCost.paddingOf(valueLength));
            } else {
                Page child = source.child(at);
                size += sign * child.size;
                heapBytes += sign * child.heapBytes;
                paddingBytes += sign * child.paddingBytes;
            }
        }
    }

    private long newestOf(int from, int to) {
        long highest = 0;
        for (int at = from; at < to; at++) {
            highest = Math.max(highest, height == 0 ? revision(at) : child(at).newest);
        }
        return highest;
    }
}
