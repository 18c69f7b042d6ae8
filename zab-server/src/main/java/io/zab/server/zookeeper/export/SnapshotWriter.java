package io.zab.server.zookeeper.export;

import io.zab.zookeeper.ZkTreeReader;
import io.zab.zookeeper.ZkTreeWriter.Node;
import io.zab.zookeeper.ZkTreeWriter.Permission;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.Adler32;
import java.util.zip.CheckedOutputStream;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.OutputArchive;
import org.apache.zookeeper.data.StatPersisted;
import org.apache.zookeeper.server.persistence.FileHeader;
import org.apache.zookeeper.server.persistence.FileSnap;

/** Writes a tree as a ZooKeeper snapshot without sessions. It streams the nodes, so the heap holds the tree only once. */
final class SnapshotWriter {
    private static final int FORMAT = 2;
    private static final long DATABASE_ID = -1;
    /** Ends the nodes, and then the file. The root's path is stored as empty. */
    private static final String END = "/";

    private final ZkTreeReader tree;
    private final Map<List<Permission>, Long> aclNumbers = new LinkedHashMap<>();
    long nodes;
    long ttlNodes;
    /** The size of the largest node with its path, or of the largest ACL. */
    long recordBytesMax;

    SnapshotWriter(ZkTreeReader tree) throws IOException {
        this.tree = tree;
        tree.forEach(node -> {
            aclNumbers.putIfAbsent(node.acl(), aclNumbers.size() + 1L);
            nodes++;
            ttlNodes += node.ttlMillis() > 0 ? 1 : 0;
            byte[] data = node.data();
            recordBytesMax = Math.max(recordBytesMax, bytes(node.path()) + (data == null ? 0 : data.length));
        });
        for (List<Permission> acl : aclNumbers.keySet()) {
            long size = acl.stream()
                    .mapToLong(entry -> Integer.BYTES + bytes(entry.scheme()) + bytes(entry.id()))
                    .sum();
            recordBytesMax = Math.max(recordBytesMax, size);
        }
    }

    private static long bytes(String text) {
        return (long) Integer.BYTES + text.getBytes(StandardCharsets.UTF_8).length;
    }

    void writeTo(OutputStream file) throws IOException {
        Adler32 checksum = new Adler32();
        OutputArchive out = BinaryOutputArchive.getArchive(new CheckedOutputStream(file, checksum));
        new FileHeader(FileSnap.SNAP_MAGIC, FORMAT, DATABASE_ID).serialize(out, "header");
        out.writeInt(0, "sessions");
        out.writeInt(aclNumbers.size(), "acls");
        for (Map.Entry<List<Permission>, Long> acl : aclNumbers.entrySet()) {
            out.writeLong(acl.getValue(), "number");
            out.writeInt(acl.getKey().size(), "entries");
            for (Permission entry : acl.getKey()) {
                out.writeInt(entry.permissions(), "permissions");
                writeText(entry.scheme(), out);
                writeText(entry.id(), out);
            }
        }
        tree.forEach(node -> writeNode(node, out));
        writeText(END, out);
        out.writeLong(checksum.getValue(), "checksum");
        writeText(END, out);
    }

    private void writeNode(Node node, OutputArchive out) throws IOException {
        writeText(node.path().equals("/") ? "" : node.path(), out);
        out.writeBuffer(node.data(), "data");
        out.writeLong(Objects.requireNonNull(aclNumbers.get(node.acl())), "acl");
        long ttl = node.ttlMillis() > 0 ? TreeWalk.TTL_PREFIX | node.ttlMillis() : 0;
        new StatPersisted(
                        node.czxid(),
                        node.mzxid(),
                        node.ctime(),
                        node.mtime(),
                        node.version(),
                        node.childrenCreated(),
                        node.aversion(),
                        node.container() ? TreeWalk.CONTAINER : ttl,
                        node.pzxid())
                .serialize(out, "stat");
    }

    private static void writeText(String text, OutputArchive out) throws IOException {
        out.writeBuffer(text.getBytes(StandardCharsets.UTF_8), "text");
    }
}
