package io.zab.server.kv;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map. An update copies only the path to the changed key, so keeping an old version is cheap at any
 * size.
 *
 * <p>The map is a treap: a search tree by key and a heap by a hash of the key. That keeps it balanced in expectation
 * and gives it the same shape on every node.
 */
final class SortedTree {
    static final SortedTree EMPTY = new SortedTree(null);

    private final @Nullable Node root;

    private SortedTree(@Nullable Node root) {
        this.root = root;
    }

    private record Node(
            int weight,
            KvEntry entry,
            @Nullable Node left,
            @Nullable Node right,
            int size) {
        Node(KvEntry entry, @Nullable Node left, @Nullable Node right) {
            this(weightOf(entry.key()), entry, left, right, 1 + sizeOf(left) + sizeOf(right));
        }

        Node withLeft(@Nullable Node newLeft) {
            return new Node(weight, entry, newLeft, right, 1 + sizeOf(newLeft) + sizeOf(right));
        }

        Node withRight(@Nullable Node newRight) {
            return new Node(weight, entry, left, newRight, 1 + sizeOf(left) + sizeOf(newRight));
        }
    }

    int size() {
        return sizeOf(root);
    }

    @Nullable
    KvEntry get(String key) {
        Node node = root;
        while (node != null) {
            int order = key.compareTo(node.entry.key());
            if (order == 0) {
                return node.entry;
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    /** Returns the entry with the smallest key greater than {@code key}, or null. */
    @Nullable
    KvEntry after(String key) {
        KvEntry found = null;
        Node node = root;
        while (node != null) {
            if (node.entry.key().compareTo(key) > 0) {
                found = node.entry;
                node = node.left;
            } else {
                node = node.right;
            }
        }
        return found;
    }

    SortedTree with(KvEntry entry) {
        return new SortedTree(insert(root, entry));
    }

    SortedTree without(String key) {
        return get(key) == null ? this : new SortedTree(remove(root, key));
    }

    /** Visits the entries in key order. */
    void forEach(Consumer<KvEntry> action) {
        forEach(root, action);
    }

    private static void forEach(@Nullable Node node, Consumer<KvEntry> action) {
        if (node != null) {
            forEach(node.left, action);
            action.accept(node.entry);
            forEach(node.right, action);
        }
    }

    private static Node insert(@Nullable Node node, KvEntry entry) {
        if (node == null) {
            return new Node(entry, null, null);
        }
        int order = entry.key().compareTo(node.entry.key());
        if (order == 0) {
            return new Node(node.weight, entry, node.left, node.right, node.size);
        }
        if (order < 0) {
            Node left = insert(node.left, entry);
            return left.weight > node.weight ? left.withRight(node.withLeft(left.right)) : node.withLeft(left);
        }
        Node right = insert(node.right, entry);
        return right.weight > node.weight ? right.withLeft(node.withRight(right.left)) : node.withRight(right);
    }

    private static @Nullable Node remove(@Nullable Node node, String key) {
        if (node == null) {
            return null;
        }
        int order = key.compareTo(node.entry.key());
        if (order == 0) {
            return merge(node.left, node.right);
        }
        return order < 0 ? node.withLeft(remove(node.left, key)) : node.withRight(remove(node.right, key));
    }

    /** Joins two trees. Every key of {@code left} must sort before every key of {@code right}. */
    private static @Nullable Node merge(@Nullable Node left, @Nullable Node right) {
        if (left == null || right == null) {
            return left == null ? right : left;
        }
        return left.weight > right.weight
                ? left.withRight(merge(left.right, right))
                : right.withLeft(merge(left, right.left));
    }

    /** Returns the height of the tree, for tests. */
    int depth() {
        return depth(root);
    }

    private static int depth(@Nullable Node node) {
        return node == null ? 0 : 1 + Math.max(depth(node.left), depth(node.right));
    }

    private static int sizeOf(@Nullable Node node) {
        return node == null ? 0 : node.size;
    }

    /**
     * Hashes a key so that similar keys get unrelated weights. {@link String#hashCode} is too easy to collide ("Aa" and
     * "BB"): equal weights would turn the tree into a list, and recursion would overflow the stack on every node.
     */
    private static int weightOf(String key) {
        int h = key.length();
        for (int i = 0; i < key.length(); i++) {
            h = (h ^ key.charAt(i)) * 0x9E3779B1;
            h ^= h >>> 15;
        }
        h *= 0x85EBCA77;
        return h ^ h >>> 13;
    }
}
