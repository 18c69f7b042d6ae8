package io.zab.zookeeper.internal.tree;

import io.zab.collect.PersistentMap;
import io.zab.zookeeper.internal.auth.Acl;
import io.zab.zookeeper.internal.wire.AclEntry;
import io.zab.zookeeper.internal.wire.Blocks;
import io.zab.zookeeper.internal.wire.JuteReader;
import io.zab.zookeeper.internal.wire.JuteWriter;
import io.zab.zookeeper.internal.wire.MalformedException;
import io.zab.zookeeper.internal.wire.Strings;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * A tree in a snapshot: its nodes depth first, each with its name, ACL, fields and number of children. An ACL is a number,
 * which is followed by the entries on its first use.
 */
public final class TreeFormat {
    private TreeFormat() {}

    public static void write(Tree tree, Blocks.Writer blocks) throws IOException {
        Map<Acl, Integer> numbers = new HashMap<>();
        ArrayDeque<Iterator<PersistentMap.Node<String, ZNode>>> open = new ArrayDeque<>();
        writeNode("", tree.root(), numbers, blocks.next());
        open.push(tree.root().children().iterator());
        while (!open.isEmpty()) {
            Iterator<PersistentMap.Node<String, ZNode>> siblings = open.getFirst();
            if (!siblings.hasNext()) {
                open.pop();
                continue;
            }
            PersistentMap.Node<String, ZNode> child = siblings.next();
            writeNode(child.key(), child.value(), numbers, blocks.next());
            if (child.value().descendants() > 0) {
                open.push(child.value().children().iterator());
            }
        }
    }

    private static void writeNode(String name, ZNode node, Map<Acl, Integer> numbers, JuteWriter out) {
        out.writeString(name);
        Integer number = numbers.get(node.acl());
        out.writeInt(number == null ? numbers.size() : number);
        if (number == null) {
            numbers.put(node.acl(), numbers.size());
            AclEntry.writeList(node.acl().entries(), out);
        }
        node.writeFields(out);
        out.writeInt(node.children().size());
    }

    /** A node whose children are still being read. */
    private static final class Parent {
        final String name;
        final ZNode node;
        final int childCount;
        final List<String> names = new ArrayList<>();
        final List<ZNode> children = new ArrayList<>();
        int descendants;

        Parent(String name, ZNode node, int childCount) {
            this.name = name;
            this.node = node;
            this.childCount = childCount;
        }
    }

    public static Tree read(Blocks.Reader blocks) throws IOException {
        List<Acl> acls = new ArrayList<>();
        ArrayDeque<Parent> open = new ArrayDeque<>();
        StringBuilder path = new StringBuilder();
        TreeIndex index = TreeIndex.EMPTY;
        long plainBytes = 0;
        long plainSize = 0;
        while (true) {
            JuteReader in = blocks.next();
            String name = in.readString();
            ZNode node = ZNode.readFields(in, readAcl(in, acls));
            int childCount = in.readInt();
            long size = (long) Math.max(ZPaths.ROOT.length(), path.length() + name.length()) + node.dataLength();
            if (node.lifetime() == ZNode.PERSISTENT && node.acl().equals(Acl.OPEN)) {
                plainBytes += node.bytes(Strings.heapBytes(name), 0);
                plainSize += size;
            } else if (node.lifetime() == ZNode.PERSISTENT) {
                index = index.grow(
                        node.bytes(Strings.heapBytes(name), 0),
                        size,
                        index.acls().add(node.acl()));
            } else {
                index = index.add(path + name, node);
            }
            if (childCount > 0) {
                open.push(new Parent(name, node, childCount));
                path.append(name).append('/');
                continue;
            }
            // The node is complete, and so is each ancestor whose last child it is.
            while (!open.isEmpty()) {
                Parent parent = open.getFirst();
                parent.names.add(name);
                parent.children.add(node);
                parent.descendants += 1 + node.descendants();
                if (parent.children.size() < parent.childCount) {
                    break;
                }
                open.pop();
                name = parent.name;
                node = parent.node.withChildren(
                        PersistentMap.ofSorted(parent.names, parent.children), parent.descendants);
                path.setLength(path.length() - name.length() - 1);
            }
            if (open.isEmpty()) {
                return new Tree(node, index.grow(plainBytes, plainSize, index.acls()));
            }
        }
    }

    private static Acl readAcl(JuteReader in, List<Acl> acls) throws MalformedException {
        int number = in.readInt();
        if (number < 0 || number > acls.size()) {
            throw new MalformedException("a node has ACL " + number + " of " + acls.size());
        }
        if (number == acls.size()) {
            acls.add(Acl.of(AclEntry.readList(in)));
        }
        return acls.get(number);
    }
}
