package io.zab.record.view;

import io.zab.record.state.Span;
import io.zab.record.state.Tree;
import io.zab.record.state.Tree.Node;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The iterator of every view. Like a {@code TreeMap}'s, it fails once another way has added or removed a key. It has read what it has
 * passed, and the next key once {@link #hasNext} has revealed that.
 */
final class Cursor<T> implements Iterator<T> {
    private final Entries entries;
    private final Function<Node, T> element;
    private final Walk walk;
    private final Iterator<Node> nodes;
    private int left;
    private int modifications;
    private @Nullable Node last;

    /** Whether {@link #next} is known and noted. */
    private boolean peeked;

    private @Nullable Node next;

    Cursor(Entries entries, Span span, boolean descending, Function<Node, T> element) {
        this.entries = entries;
        this.element = element;
        this.walk = new Walk(span, descending);
        Tree keys = entries.keys();
        int start = span.start(keys);
        this.left = span.end(keys) - start;
        this.modifications = entries.modifications();
        this.nodes = keys.iterator(descending ? start + left - 1 : start, descending);
    }

    private @Nullable Node peek() {
        if (!peeked) {
            Node found = left > 0 ? nodes.next() : null;
            entries.notePassed(walk, found, modifications);
            next = found;
            peeked = true;
        }
        return next;
    }

    @Override
    public boolean hasNext() {
        return peek() != null;
    }

    @Override
    public T next() {
        Node node = peek();
        if (node == null) {
            throw new NoSuchElementException();
        }
        requireUnmodified();
        left--;
        peeked = false;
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
