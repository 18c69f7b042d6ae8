package io.zab.record.view;

import io.zab.collect.PersistentMap;
import io.zab.collect.PersistentMap.Node;
import io.zab.record.state.Cell;
import io.zab.record.state.Key;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The iterator of every view. Like a {@code TreeMap}'s, it fails once another way has added or removed a key. */
final class Cursor<T> implements Iterator<T> {
    private final Entries entries;
    private final PersistentMap<Key, Cell> keys;
    private final Function<Node<Key, Cell>, T> element;
    private final int start;

    /** Null if the cursor descends. */
    private final @Nullable Iterator<Node<Key, Cell>> ascending;

    private int left;
    private int modifications;
    private @Nullable Key last;

    Cursor(Entries entries, Range range, boolean descending, Function<Node<Key, Cell>, T> element) {
        this.entries = entries;
        this.keys = entries.scan();
        this.element = element;
        this.start = range.start(keys);
        this.left = range.end(keys) - start;
        this.modifications = entries.modifications();
        this.ascending =
                descending || left <= 0 ? null : keys.from(keys.at(start).key()).iterator();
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
        Node<Key, Cell> node = ascending != null ? ascending.next() : keys.at(start + left);
        last = node.key();
        return element.apply(node);
    }

    @Override
    public void remove() {
        Key key = last;
        if (key == null) {
            throw new IllegalStateException("Call next before each remove");
        }
        requireUnmodified();
        entries.remove(key);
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
