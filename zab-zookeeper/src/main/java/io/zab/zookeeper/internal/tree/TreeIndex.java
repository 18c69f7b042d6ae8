package io.zab.zookeeper.internal.tree;

import io.zab.collect.PersistentMap;
import io.zab.zookeeper.internal.wire.Strings;
import java.util.Objects;

/**
 * What is derived from the nodes of a tree. A restore rebuilds it.
 *
 * @param ephemerals the paths of the ephemeral nodes, by session
 * @param expiring the paths of the container and TTL nodes
 * @param bytes what the nodes count towards the tree's limit
 */
public record TreeIndex(
        PersistentMap<Long, PersistentMap<String, Boolean>> ephemerals,
        int ephemeralCount,
        PersistentMap<String, Boolean> expiring,
        long bytes) {
    static final TreeIndex EMPTY = new TreeIndex(PersistentMap.empty(), 0, PersistentMap.empty(), 0);

    public PersistentMap<String, Boolean> ephemeralsOf(long session) {
        return Objects.requireNonNullElse(ephemerals.get(session), PersistentMap.empty());
    }

    TreeIndex add(String path, ZNode node) {
        long total = bytes + charge(path, node);
        long lifetime = node.lifetime();
        if (node.isEphemeral()) {
            return new TreeIndex(
                    ephemerals.put(lifetime, ephemeralsOf(lifetime).put(path, true)),
                    ephemeralCount + 1,
                    expiring,
                    total);
        }
        return new TreeIndex(
                ephemerals, ephemeralCount, lifetime == ZNode.PERSISTENT ? expiring : expiring.put(path, true), total);
    }

    TreeIndex remove(String path, ZNode node) {
        long total = bytes - charge(path, node);
        long lifetime = node.lifetime();
        if (node.isEphemeral()) {
            PersistentMap<String, Boolean> rest = ephemeralsOf(lifetime).remove(path);
            return new TreeIndex(
                    rest.size() == 0 ? ephemerals.remove(lifetime) : ephemerals.put(lifetime, rest),
                    ephemeralCount - 1,
                    expiring,
                    total);
        }
        return new TreeIndex(
                ephemerals, ephemeralCount, lifetime == ZNode.PERSISTENT ? expiring : expiring.remove(path), total);
    }

    TreeIndex grow(long more) {
        return more == 0 ? this : new TreeIndex(ephemerals, ephemeralCount, expiring, bytes + more);
    }

    public static long charge(String path, ZNode node) {
        return node.bytes(
                Strings.heapBytes(ZPaths.nameOf(path)),
                node.lifetime() == ZNode.PERSISTENT ? 0 : Strings.heapBytes(path));
    }
}
