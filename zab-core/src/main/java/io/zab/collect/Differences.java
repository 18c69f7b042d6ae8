package io.zab.collect;

import io.zab.collect.PersistentMap.Node;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** Walks two trees side by side, for {@link PersistentMap#differences}. */
final class Differences<K extends Comparable<K>, V> implements Iterator<K> {
    /** The entries that one tree has left: a whole subtree, and then each ancestor with its right subtree. */
    private static final class Rest<K, V> {
        private final ArrayDeque<Node<K, V>> ancestors = new ArrayDeque<>();
        private @Nullable Node<K, V> subtree;

        Rest(@Nullable Node<K, V> root) {
            subtree = root;
        }

        void descend(Node<K, V> top) {
            ancestors.push(top);
            subtree = top.left;
        }

        Node<K, V> take() {
            Node<K, V> next = ancestors.pop();
            subtree = next.right;
            return next;
        }
    }

    private final Rest<K, V> one;
    private final Rest<K, V> other;
    private @Nullable K next;

    Differences(@Nullable Node<K, V> one, @Nullable Node<K, V> other) {
        this.one = new Rest<>(one);
        this.other = new Rest<>(other);
        this.next = find();
    }

    @SuppressWarnings("ReferenceEquality") // Only identity shows that two trees share a subtree.
    private @Nullable K find() {
        while (true) {
            Node<K, V> left = one.subtree;
            Node<K, V> right = other.subtree;
            if (left != null && left == right) {
                one.subtree = null;
                other.subtree = null;
            } else if (left != null && (right == null || left.height >= right.height)) {
                one.descend(left);
            } else if (right != null) {
                other.descend(right);
            } else if (one.ancestors.isEmpty()) {
                return other.ancestors.isEmpty() ? null : other.take().key();
            } else if (other.ancestors.isEmpty()) {
                return one.take().key();
            } else {
                K key = one.ancestors.element().key();
                int order = key.compareTo(other.ancestors.element().key());
                if (order != 0) {
                    return (order < 0 ? one : other).take().key();
                } else if (!one.take().value().equals(other.take().value())) {
                    return key;
                }
            }
        }
    }

    @Override
    public boolean hasNext() {
        return next != null;
    }

    @Override
    public K next() {
        K found = next;
        if (found == null) {
            throw new NoSuchElementException();
        }
        next = find();
        return found;
    }
}
