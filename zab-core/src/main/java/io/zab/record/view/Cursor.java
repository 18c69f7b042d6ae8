package io.zab.record.view;

import io.zab.record.state.Tree;
import io.zab.record.state.Tree.Node;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The iterator of every view. Like a {@code TreeMap}'s, it fails once another way has added or removed a key. */
final class Cursor<T> implements Iterator<T> {
    private final Entries entries;
    private final Function<Node, T> element;
    private final Iterator<Node> nodes;

    private int left;
    private int modifications;
    private @Nullable Node last;

    Cursor(Entries entries, Range range, boolean descending, Function<Node, T> element) {
        this.entries = entries;
        Tree keys = entries.scan();
        this.element = element;
        int start = range.start(keys);
        this.left = range.end(keys) - start;
        this.modifications = entries.modifications();
        this.nodes = keys.iterator(descending ? start + left - 1 : start, descending);
    }

    @Override
    public boolean hasNext() {
        return left > 0;
    }

    @Override
    public T next() {
        if (left <= 0) {
            throw new NoSuchElementException();
        }
        requireUnmodified();
        left--;
        Node node = nodes.next();
        last = node;
        return element.apply(node);
    }

    @Override
    public void remove() {
        Node node = last;
        if (node == null) {
            throw new IllegalStateException("Call next before each remove");
        }
        requireUnmodified();
        entries.remove(node.key());
        last = null;
        modifications = entries.modifications();
    }

    private void requireUnmodified() {
        if (entries.modifications() != modifications) {
            throw new ConcurrentModificationException(entries.codec().name()
                    + " gained or lost a key during its iteration. Use removeIf, or iterate over a copy");
        }
    }
}
