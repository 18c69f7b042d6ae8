package io.zab.record.state;

import java.util.Arrays;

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

    private static Page branchOf(Page left, Page right) {
        return of(
                left.height + 1,
                PackedKeys.of(left.keys.get(0), right.keys.get(0)),
                new Object[] {left, right},
                new long[] {left.size, right.size});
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
        boolean bounded = child.size == childSize(at) || keys.bounds(at, child.keys);
        return with(at, bounded ? keys : keys.splice(at, at + 1, child.keys.slice(0, 1)), child, child.size);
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

    /** Returns a branch with this page, or with its halves if it is too wide. */
    private Page parent() {
        return width() > WIDTH_MAX
                ? branchOf(slice(0, width() / 2), slice(width() / 2, width()))
                : of(height + 1, keys.slice(0, 1), new Object[] {this}, new long[] {size});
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
