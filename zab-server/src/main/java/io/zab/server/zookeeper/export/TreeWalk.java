package io.zab.server.zookeeper.export;

import io.zab.zookeeper.ZkTreeWriter;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.zookeeper.Quotas;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.StatPersisted;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.DataTree;

/** Writes the nodes of a recovered tree in a fixed order, and counts what zab cannot take over. */
final class TreeWalk {
    private static final Set<String> SUPPORTED_SCHEMES = Set.of("world", "digest", "ip", "x509");
    /** The largest request that zab accepts. */
    private static final int REQUEST_BYTES_MAX = 0xfffff;

    // ZooKeeper stores a node's kind in the field for its owner. A TTL is the low 40 bits under a prefix.
    static final long CONTAINER = Long.MIN_VALUE;
    private static final long TTL_MASK = (1L << 40) - 1;
    static final long TTL_PREFIX = 0xffL << 56;
    private static final long TTL_PREFIX_OF_3_5_3 = 0x80L << 56;

    /** The nodes that a warning applies to. */
    private record Affected(long nodes, String first) {}

    private final DataTree tree;
    private final Set<Long> sessions;
    private final Map<String, Affected> findings = new TreeMap<>();
    private long nodes;
    private long ephemeralNodes;
    private long quotas;

    TreeWalk(DataTree tree, Set<Long> sessions) {
        this.tree = tree;
        this.sessions = sessions;
    }

    void writeTo(ZkTreeWriter writer) throws IOException {
        ArrayDeque<String> pending = new ArrayDeque<>(List.of("/"));
        while (!pending.isEmpty()) {
            String path = pending.pop();
            DataNode node = tree.getNode(path);
            if (node == null) {
                throw ExportException.corrupt("node " + printable(path) + " is listed by its parent, but missing");
            }
            visit(path, node, writer);
            String prefix = path.equals("/") ? path : path + "/";
            node.getChildren().stream().sorted(Comparator.reverseOrder()).forEach(name -> pending.push(prefix + name));
        }
    }

    private void visit(String path, DataNode node, ZkTreeWriter writer) throws IOException {
        long owner = node.stat.getEphemeralOwner();
        if (path.equals(Quotas.quotaZookeeper) || path.startsWith(Quotas.quotaZookeeper + "/")) {
            quotas += path.endsWith("/" + Quotas.limitNode) ? 1 : 0;
        } else if (path.startsWith(ZooDefs.CONFIG_NODE + "/")) {
            note("Nodes below " + ZooDefs.CONFIG_NODE + " were left out", path);
        } else if (owner != 0 && owner != CONTAINER && ttlOf(owner) == 0) {
            ephemeralNodes++;
        } else if (!path.equals(ZooDefs.CONFIG_NODE)) {
            writer.add(convert(path, node));
            nodes++;
        }
    }

    /** Returns the TTL or 0. The session ids of servers 128 and 255 can look like one, so the open sessions decide. */
    private long ttlOf(long owner) {
        long prefix = owner & ~TTL_MASK;
        return (prefix == TTL_PREFIX || prefix == TTL_PREFIX_OF_3_5_3) && !sessions.contains(owner)
                ? owner & TTL_MASK
                : 0;
    }

    private ZkTreeWriter.Node convert(String path, DataNode node) throws ExportException {
        List<ZkTreeWriter.Permission> acl = aclOf(path, node);
        acl.stream()
                .map(ZkTreeWriter.Permission::scheme)
                .filter(scheme -> !SUPPORTED_SCHEMES.contains(scheme))
                .distinct()
                .forEach(scheme -> note(describeScheme(scheme), path));
        byte[] data = node.getData();
        if (data != null && data.length > REQUEST_BYTES_MAX) {
            note("Data above 1 MiB can be imported up to 64 MiB, and writing it needs a higher jute.maxbuffer", path);
        }
        StatPersisted stat = node.stat;
        return new ZkTreeWriter.Node(
                path,
                data,
                acl,
                stat.getEphemeralOwner() == CONTAINER,
                ttlOf(stat.getEphemeralOwner()),
                stat.getCzxid(),
                stat.getCtime(),
                stat.getMzxid(),
                stat.getMtime(),
                stat.getPzxid(),
                stat.getVersion(),
                stat.getAversion(),
                stat.getCversion());
    }

    private List<ZkTreeWriter.Permission> aclOf(String path, DataNode node) throws ExportException {
        try {
            return tree.getACL(node).stream()
                    .map(entry -> new ZkTreeWriter.Permission(
                            entry.getPerms(),
                            Objects.requireNonNullElse(entry.getId().getScheme(), ""),
                            Objects.requireNonNullElse(entry.getId().getId(), "")))
                    .toList();
        } catch (RuntimeException e) {
            throw ExportException.corrupt("the ACL of node " + printable(path) + " is missing (" + e + ")");
        }
    }

    private static String describeScheme(String scheme) {
        return scheme.equals("sasl")
                ? "the ACL scheme \"sasl\" needs the same JAAS file and Kerberos name settings as in ZooKeeper"
                : "zab cannot authenticate the ACL scheme \"" + scheme + "\", so its entries grant no access";
    }

    private static String printable(String path) {
        return path.replaceAll("\\p{Cc}", "?");
    }

    private void note(String finding, String path) {
        findings.merge(finding, new Affected(1, path), (old, _) -> new Affected(old.nodes() + 1, old.first()));
    }

    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        findings.forEach((finding, affected) -> warnings.add(finding + ". This affects " + affected.first()
                + (affected.nodes() == 1 ? "." : " and " + (affected.nodes() - 1) + " more.")));
        return warnings;
    }

    long nodes() {
        return nodes;
    }

    long ephemeralNodes() {
        return ephemeralNodes;
    }

    long quotas() {
        return quotas;
    }
}
