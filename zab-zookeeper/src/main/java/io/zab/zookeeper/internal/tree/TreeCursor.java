package io.zab.zookeeper.internal.tree;

import java.util.ArrayDeque;
import java.util.Objects;

/** Deletes many leaves. If their paths are sorted, it copies each ancestor once per child, not once per leaf. */
final class TreeCursor {
    /** An ancestor of the last leaf. Its changes reach its own parent when the cursor leaves it. */
    private static final class Level {
        final String name;
        /** The index of the slash after the name. */
        final int end;

        final int descendantsBefore;
        ZNode node;

        Level(String name, int end, ZNode node) {
            this.name = name;
            this.end = end;
            this.descendantsBefore = node.descendants();
            this.node = node;
        }
    }

    private final ArrayDeque<Level> levels = new ArrayDeque<>();
    private TreeIndex index;
    private String last = ZPaths.ROOT;

    TreeCursor(Tree tree) {
        levels.push(new Level("", 0, tree.root()));
        index = tree.index();
    }

    /** Deletes an existing leaf, and returns it. */
    ZNode delete(String path, long zxid) {
        int shared = 0;
        while (shared < Math.min(last.length(), path.length()) && last.charAt(shared) == path.charAt(shared)) {
            shared++;
        }
        leave(shared);
        last = path;
        while (true) {
            Level parent = levels.getFirst();
            int end = ZPaths.endOfName(path, parent.end + 1);
            String name = path.substring(parent.end + 1, end);
            ZNode node = Objects.requireNonNull(parent.node.children().get(name));
            if (end == path.length()) {
                parent.node = parent.node.withDeletedChild(name, zxid);
                index = index.remove(path, node);
                return node;
            }
            levels.push(new Level(name, end, node));
        }
    }

    /** Returns the parent of the last deleted leaf. */
    ZNode parent() {
        return levels.getFirst().node;
    }

    Tree finish() {
        leave(1);
        return new Tree(parent(), index);
    }

    /** Leaves the ancestors that end after the first {@code length} characters of the last path. */
    private void leave(int length) {
        while (levels.getFirst().end >= length) {
            Level child = levels.pop();
            Level parent = levels.getFirst();
            parent.node = parent.node.withChildren(
                    parent.node.children().put(child.name, child.node),
                    parent.node.descendants() + child.node.descendants() - child.descendantsBefore);
        }
    }
}
