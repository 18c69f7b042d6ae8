package io.zab.record.state;

import io.zab.record.state.Tree.Difference;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * Walks two versions of a {@link Tree} side by side.
 *
 * <p><b>Invariant:</b> both walks have passed exactly the keys below some key. If they are in the same page, then the rest of that
 * page is equal too.
 */
@SuppressWarnings("ReferenceEquality") // Versions share pages.
final class TreeDifferences implements Iterator<Difference> {
    /** The path to an entry, by height. */
    private static final class Walk {
        final Page[] pages;
        final int[] indexes;
        boolean ended;

        Walk(Page root, byte[] low) {
            pages = new Page[root.height + 1];
            indexes = new int[root.height + 1];
            pages[root.height] = root;
            for (int height = root.height; height > 0; height--) {
                indexes[height] = pages[height].childFor(low);
                pages[height - 1] = pages[height].child(indexes[height]);
            }
            int at = pages[0].keys.search(low);
            indexes[0] = (at < 0 ? ~at : at) - 1;
            pass(0);
        }

        /** Moves to the first entry after the current item of the page at this height. */
        void pass(int height) {
            int at = height;
            while (at < pages.length && ++indexes[at] == pages[at].width()) {
                at++;
            }
            ended = at == pages.length;
            for (; !ended && at > 0; at--) {
                pages[at - 1] = pages[at].child(indexes[at]);
                indexes[at - 1] = 0;
            }
        }

        @Nullable
        Page nextChild(int height) {
            return height < pages.length && indexes[height] + 1 < pages[height].width()
                    ? pages[height].child(indexes[height] + 1)
                    : null;
        }
    }

    private final Walk before;
    private final Walk after;
    private final @Nullable Key high;
    private @Nullable Difference next;

    TreeDifferences(Page before, Page after, @Nullable Key low, @Nullable Key high) {
        byte[] start = low == null ? new byte[0] : low.bytes();
        this.before = new Walk(before, start);
        this.after = new Walk(after, start);
        this.high = high;
        this.next = find();
    }

    @Override
    public boolean hasNext() {
        return next != null;
    }

    @Override
    public Difference next() {
        Difference found = next;
        if (found == null) {
            throw new NoSuchElementException();
        }
        next = find();
        return found;
    }

    private @Nullable Difference find() {
        while (!before.ended || !after.ended) {
            Page old = before.pages[0];
            Page now = after.pages[0];
            int oldAt = before.indexes[0];
            int nowAt = after.indexes[0];
            int order = before.ended ? 1 : after.ended ? -1 : old.keys.compare(oldAt, now.keys, nowAt);
            PackedKeys keys = order <= 0 ? old.keys : now.keys;
            int at = order <= 0 ? oldAt : nowAt;
            if (high != null && keys.compare(at, high.bytes()) >= 0) {
                return null;
            } else if (order == 0 && old == now) {
                skipShared();
                continue;
            }
            if (order <= 0) {
                before.pass(0);
            }
            if (order >= 0) {
                after.pass(0);
            }
            if (order != 0
                    || old.revision(oldAt) != now.revision(nowAt)
                    || !Arrays.equals(old.value(oldAt), now.value(nowAt))) {
                return new Difference(
                        new Key(keys.get(at)),
                        order <= 0 ? old.cell(oldAt) : null,
                        order >= 0 ? now.cell(nowAt) : null);
            }
        }
        return null;
    }

    /** Passes the tallest page that both walks are in, and the shared siblings that follow it. */
    private void skipShared() {
        int height = 1;
        int levels = Math.min(before.pages.length, after.pages.length);
        while (height < levels && before.pages[height] == after.pages[height]) {
            height++;
        }
        while (before.nextChild(height) != null && before.nextChild(height) == after.nextChild(height)) {
            before.indexes[height]++;
            after.indexes[height]++;
        }
        before.pass(height);
        after.pass(height);
    }
}
