package io.zab.zookeeper.internal.tree;

import io.zab.collect.PersistentMap;
import io.zab.zookeeper.internal.auth.AclTable;
import io.zab.zookeeper.internal.wire.Strings;
import java.util.Objects;

/**
 * What is derived from the nodes of a tree. A restore rebuilds it.
 *
 * @param ephemerals the paths of the ephemeral nodes, by session
 * @param expiring the paths of the container and TTL nodes
 * @param unsharedBytes the charge of the nodes if each had its own copy of its ACL
 * @param dataSize the length of all paths and data, which is ZooKeeper's measure of a tree
 * @param version the version of the mount whose charges apply
 */
public record TreeIndex(
        PersistentMap<Long, PersistentMap<String, Boolean>> ephemerals,
        int ephemeralCount,
        PersistentMap<String, Boolean> expiring,
        long unsharedBytes,
        long dataSize,
        AclTable acls,
        int version) {
    static final TreeIndex EMPTY =
            new TreeIndex(PersistentMap.empty(), 0, PersistentMap.empty(), 0, 0, AclTable.EMPTY, 1);

    /** Returns what the nodes count towards the tree's limit. */
    public long bytes() {
        return version == 1 ? unsharedBytes : unsharedBytes - acls.savedBytes();
    }

    public PersistentMap<String, Boolean> ephemeralsOf(long session) {
        return Objects.requireNonNullElse(ephemerals.get(session), PersistentMap.empty());
    }

    TreeIndex add(String path, ZNode node) {
        long total = unsharedBytes + charge(path, node);
        long size = dataSize + path.length() + node.dataLength();
        long lifetime = node.lifetime();
        if (node.isEphemeral()) {
            return new TreeIndex(
                    ephemerals.put(lifetime, ephemeralsOf(lifetime).put(path, true)),
                    ephemeralCount + 1,
                    expiring,
                    total,
                    size,
                    acls.add(node.acl()),
                    version);
        }
        return new TreeIndex(
                ephemerals,
                ephemeralCount,
                lifetime == ZNode.PERSISTENT ? expiring : expiring.put(path, true),
                total,
                size,
                acls.add(node.acl()),
                version);
    }

    TreeIndex remove(String path, ZNode node) {
        long total = unsharedBytes - charge(path, node);
        long size = dataSize - path.length() - node.dataLength();
        long lifetime = node.lifetime();
        if (node.isEphemeral()) {
            PersistentMap<String, Boolean> rest = ephemeralsOf(lifetime).remove(path);
            return new TreeIndex(
                    rest.size() == 0 ? ephemerals.remove(lifetime) : ephemerals.put(lifetime, rest),
                    ephemeralCount - 1,
                    expiring,
                    total,
                    size,
                    acls.remove(node.acl()),
                    version);
        }
        return new TreeIndex(
                ephemerals,
                ephemeralCount,
                lifetime == ZNode.PERSISTENT ? expiring : expiring.remove(path),
                total,
                size,
                acls.remove(node.acl()),
                version);
    }

    TreeIndex update(ZNode old, ZNode node) {
        return grow(
                node.bytes(0, 0) - old.bytes(0, 0),
                (long) node.dataLength() - old.dataLength(),
                old.acl().equals(node.acl()) ? acls : acls.remove(old.acl()).add(node.acl()));
    }

    TreeIndex grow(long more, long moreData, AclTable newAcls) {
        return new TreeIndex(
                ephemerals, ephemeralCount, expiring, unsharedBytes + more, dataSize + moreData, newAcls, version);
    }

    TreeIndex withVersion(int newVersion) {
        return new TreeIndex(ephemerals, ephemeralCount, expiring, unsharedBytes, dataSize, acls, newVersion);
    }

    public static long charge(String path, ZNode node) {
        return node.bytes(
                Strings.heapBytes(ZPaths.nameOf(path)),
                node.lifetime() == ZNode.PERSISTENT ? 0 : Strings.heapBytes(path));
    }
}
