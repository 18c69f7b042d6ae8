package io.zab.collect;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map (an AVL tree). An update copies one path and shares the rest, so keeping an old version for a
 * snapshot or a watch costs nothing.
 */
public final class PersistentMap<K extends Comparable<K>, V> implements Iterable<PersistentMap.Node<K, V>> {
    /** One key and its value. */
    public static final class Node<K, V> {
        private final K key;
        private final V value;
        final @Nullable Node<K, V> left;
        final @Nullable Node<K, V> right;
        final int height;
        private final int size;

        private Node(K key, V value, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
            this.key = key;
            this.value = value;
            this.left = left;
            this.right = right;
            this.height = 1 + Math.max(height(left), height(right));
            this.size = 1 + size(left) + size(right);
        }

        public K key() {
            return key;
        }

        public V value() {
            return value;
        }

        private Node<K, V> with(@Nullable Node<K, V> newLeft, @Nullable Node<K, V> newRight) {
            return new Node<>(key, value, newLeft, newRight);
        }
    }

    private final @Nullable Node<K, V> root;

    private PersistentMap(@Nullable Node<K, V> root) {
        this.root = root;
    }

    public static <K extends Comparable<K>, V> PersistentMap<K, V> empty() {
        return new PersistentMap<>(null);
    }

    /** Builds a map in linear time. The keys must be strictly ascending, and as many as the values. */
    public static <K extends Comparable<K>, V> PersistentMap<K, V> ofSorted(List<K> keys, List<V> values) {
        return new PersistentMap<>(build(keys, values, 0, keys.size()));
    }

    private static <K, V> @Nullable Node<K, V> build(List<K> keys, List<V> values, int from, int to) {
        if (from == to) {
            return null;
        }
        int middle = (from + to) >>> 1;
        return new Node<>(
                keys.get(middle),
                values.get(middle),
                build(keys, values, from, middle),
                build(keys, values, middle + 1, to));
    }

    public int size() {
        return root == null ? 0 : root.size;
    }

    public @Nullable V get(K key) {
        Node<K, V> node = root;
        while (node != null) {
            int order = key.compareTo(node.key);
            if (order == 0) {
                return node.value;
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    /** Returns the entry with the lowest key; null if the map is empty. */
    public @Nullable Node<K, V> first() {
        return root == null ? null : leftmost(root);
    }

    /** Returns the entry with the highest key that is at most {@code key}; null if there is none. */
    public @Nullable Node<K, V> floor(K key) {
        Node<K, V> found = null;
        Node<K, V> node = root;
        while (node != null) {
            if (node.key.compareTo(key) <= 0) {
                found = node;
                node = node.right;
            } else {
                node = node.left;
            }
        }
        return found;
    }

    /** Returns the entry with the lowest key above {@code key}; null if there is none. */
    public @Nullable Node<K, V> higher(K key) {
        Node<K, V> found = null;
        Node<K, V> node = root;
        while (node != null) {
            if (node.key.compareTo(key) > 0) {
                found = node;
                node = node.left;
            } else {
                node = node.right;
            }
        }
        return found;
    }

    /** Returns the number of keys below {@code key}, and counts that key too if it is present and {@code inclusive}. */
    public int countBelow(K key, boolean inclusive) {
        int count = 0;
        Node<K, V> node = root;
        while (node != null) {
            int order = node.key.compareTo(key);
            if (order < 0 || (order == 0 && inclusive)) {
                count += size(node.left) + 1;
                node = node.right;
            } else {
                node = node.left;
            }
        }
        return count;
    }

    /** Returns the entry that has this many lower keys. */
    public Node<K, V> at(int index) {
        int below = index;
        Node<K, V> node = root;
        while (node != null) {
            int left = size(node.left);
            if (below == left) {
                return node;
            } else if (below < left) {
                node = node.left;
            } else {
                below -= left + 1;
                node = node.right;
            }
        }
        throw new IndexOutOfBoundsException(index);
    }

    private static int size(@Nullable Node<?, ?> node) {
        return node == null ? 0 : node.size;
    }

    /**
     * Returns the keys, in order, that only one of the two maps has, or whose values differ. It skips the subtrees that the
     * maps share, so it is quick for two close versions.
     */
    public Iterable<K> differences(PersistentMap<K, V> other) {
        return () -> new Differences<>(root, other.root);
    }

    public PersistentMap<K, V> put(K key, V value) {
        return new PersistentMap<>(put(root, key, value));
    }

    private Node<K, V> put(@Nullable Node<K, V> node, K key, V value) {
        if (node == null) {
            return new Node<>(key, value, null, null);
        }
        int order = key.compareTo(node.key);
        if (order == 0) {
            return new Node<>(node.key, value, node.left, node.right);
        }
        return order < 0
                ? balance(node, put(node.left, key, value), node.right)
                : balance(node, node.left, put(node.right, key, value));
    }

    public PersistentMap<K, V> remove(K key) {
        return new PersistentMap<>(remove(root, key));
    }

    private @Nullable Node<K, V> remove(@Nullable Node<K, V> node, K key) {
        if (node == null) {
            return null;
        }
        int order = key.compareTo(node.key);
        if (order < 0) {
            return balance(node, remove(node.left, key), node.right);
        } else if (order > 0) {
            return balance(node, node.left, remove(node.right, key));
        } else if (node.right == null) {
            return node.left;
        }
        Node<K, V> successor = leftmost(node.right);
        return balance(successor, node.left, remove(node.right, successor.key));
    }

    private Node<K, V> leftmost(Node<K, V> from) {
        Node<K, V> node = from;
        while (node.left != null) {
            node = node.left;
        }
        return node;
    }

    /** Joins two subtrees, whose heights differ by at most 2, under the entry of {@code top}. */
    private Node<K, V> balance(Node<K, V> top, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
        if (left != null && left.height > height(right) + 1) {
            Node<K, V> inner = left.right;
            return inner == null || height(left.left) >= inner.height
                    ? left.with(left.left, top.with(inner, right))
                    : inner.with(left.with(left.left, inner.left), top.with(inner.right, right));
        }
        if (right != null && right.height > height(left) + 1) {
            Node<K, V> inner = right.left;
            return inner == null || height(right.right) >= inner.height
                    ? right.with(top.with(left, inner), right.right)
                    : inner.with(top.with(left, inner.left), right.with(inner.right, right.right));
        }
        return top.with(left, right);
    }

    private static int height(@Nullable Node<?, ?> node) {
        return node == null ? 0 : node.height;
    }

    int height() {
        return height(root);
    }

    @Override
    public Iterator<Node<K, V>> iterator() {
        return new Cursor(null);
    }

    /** Returns the entries whose keys are at least {@code lowest}, in order. */
    public Iterable<Node<K, V>> from(K lowest) {
        return () -> new Cursor(lowest);
    }

    private final class Cursor implements Iterator<Node<K, V>> {
        private final ArrayDeque<Node<K, V>> path = new ArrayDeque<>();

        Cursor(@Nullable K lowest) {
            descend(root, lowest);
        }

        private void descend(@Nullable Node<K, V> from, @Nullable K lowest) {
            Node<K, V> node = from;
            while (node != null) {
                if (lowest == null || node.key.compareTo(lowest) >= 0) {
                    path.push(node);
                    node = node.left;
                } else {
                    node = node.right;
                }
            }
        }

        @Override
        public boolean hasNext() {
            return !path.isEmpty();
        }

        @Override
        public Node<K, V> next() {
            Node<K, V> node = path.pop();
            descend(node.right, null);
            return node;
        }
    }
}
