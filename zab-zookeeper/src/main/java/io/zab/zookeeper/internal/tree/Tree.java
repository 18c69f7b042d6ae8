package io.zab.zookeeper.internal.tree;

import io.zab.zookeeper.internal.auth.Acl;
import io.zab.zookeeper.internal.wire.ErrorCode;
import io.zab.zookeeper.internal.wire.RequestException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An immutable tree. A change copies the path from the root, so a snapshot is one reference. It checks no rule. */
public final class Tree {
    /** The tree of a new cluster, with the nodes that ZooKeeper creates. */
    public static final Tree INITIAL = initial();

    private final ZNode root;
    private final TreeIndex index;

    Tree(ZNode root, TreeIndex index) {
        this.root = root;
        this.index = index;
    }

    private static Tree initial() {
        ZNode blank = ZNode.created(new byte[0], Acl.OPEN, ZNode.PERSISTENT, 0, 0);
        ZNode config = ZNode.of(new byte[0], Acl.READ_ONLY, ZNode.PERSISTENT, 0, 0, 0, 0, 0, 0, -1, 0);
        return new Tree(blank, TreeIndex.EMPTY.add(ZPaths.ROOT, blank))
                .put(ZPaths.SYSTEM, blank)
                .put(ZPaths.QUOTA, blank)
                .put(ZPaths.CONFIG, config);
    }

    public ZNode root() {
        return root;
    }

    public TreeIndex index() {
        return index;
    }

    /** Returns the same nodes with the charges of that version of the mount. */
    public Tree withVersion(int version) {
        return new Tree(root, index.withVersion(version));
    }

    public int size() {
        return root.descendants() + 1;
    }

    /** Returns whether clients have left nothing in this tree. */
    public boolean isEmpty() {
        return size() == INITIAL.size() && index.unsharedBytes() == INITIAL.index.unsharedBytes();
    }

    /** Returns null if there is no such node, also for an invalid path. As in ZooKeeper, "" names the root. */
    public @Nullable ZNode find(String path) {
        if (path.isEmpty() || path.equals(ZPaths.ROOT)) {
            return root;
        }
        ZNode node = path.charAt(0) == '/' ? root : null;
        for (int start = 1; node != null && start <= path.length(); ) {
            int end = ZPaths.endOfName(path, start);
            node = node.children().get(path.substring(start, end));
            start = end + 1;
        }
        return node;
    }

    public ZNode require(String path) throws RequestException {
        ZNode node = find(path);
        if (node == null) {
            throw new RequestException(ErrorCode.NO_NODE);
        }
        return node;
    }

    /** Stores an imported node without changing its parent's {@code Stat}. The parent must exist. */
    public Tree put(String path, ZNode node) {
        ZNode old = find(path);
        if (old != null) {
            return new Tree(
                    replace(path, node.withChildren(old.children(), old.descendants()), 0),
                    index.remove(path, old).add(path, node));
        }
        String parentPath = ZPaths.parentOf(path);
        ZNode parent = Objects.requireNonNull(find(parentPath));
        ZNode changed = parent.withChildren(parent.children().put(ZPaths.nameOf(path), node), parent.descendants() + 1);
        return new Tree(replace(parentPath, changed, 1), index.add(path, node));
    }

    /** Replaces a node that has gained children. The index must already include them. */
    Tree withParent(String path, ZNode parent, int addedChildren) {
        return new Tree(replace(path, parent, addedChildren), index);
    }

    Tree delete(String path, ZNode parent, ZNode node, long zxid) {
        ZNode changed = parent.withDeletedChild(ZPaths.nameOf(path), zxid);
        return new Tree(replace(ZPaths.parentOf(path), changed, -1), index.remove(path, node));
    }

    Tree update(String path, ZNode old, ZNode node) {
        return new Tree(replace(path, node, 0), index.update(old, node));
    }

    /** Returns a root in which the existing path has another node. It does not recurse, because a tree can be deep. */
    private ZNode replace(String path, ZNode replacement, int addedDescendants) {
        List<ZNode> ancestors = new ArrayList<>();
        List<String> names = new ArrayList<>();
        for (int start = 1; start < path.length(); ) {
            int last = ancestors.size() - 1;
            ancestors.add(
                    last < 0
                            ? root
                            : Objects.requireNonNull(
                                    ancestors.get(last).children().get(names.get(last))));
            int end = ZPaths.endOfName(path, start);
            names.add(path.substring(start, end));
            start = end + 1;
        }
        ZNode node = replacement;
        for (int i = ancestors.size() - 1; i >= 0; i--) {
            ZNode parent = ancestors.get(i);
            node = parent.withChildren(
                    parent.children().put(names.get(i), node), parent.descendants() + addedDescendants);
        }
        return node;
    }
}
