package io.zab.zookeeper;

import io.zab.zookeeper.internal.auth.Acl;
import io.zab.zookeeper.internal.auth.Digests;
import io.zab.zookeeper.internal.migration.NodeOrder;
import io.zab.zookeeper.internal.migration.TreeFile;
import io.zab.zookeeper.internal.state.ImportedNode;
import io.zab.zookeeper.internal.tree.ZNode;
import io.zab.zookeeper.internal.wire.AclEntry;
import io.zab.zookeeper.internal.wire.Blocks;
import io.zab.zookeeper.internal.wire.Id;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes a tree to a file for {@link ZkServerBuilder#importTree}. The command {@code zookeeper export} uses it.
 *
 * <p>The file appears only when {@link #commit} succeeds. It holds the tree's secrets, so only its owner may read it.
 * Not thread-safe.
 */
public final class ZkTreeWriter implements Closeable {
    /** One entry of a node's ACL, with ZooKeeper's permission bits. */
    public record Permission(int permissions, String scheme, String id) {}

    /**
     * A node with the fields of its {@code Stat}. Ephemeral nodes cannot be imported.
     *
     * @param ttlMillis the time to live, or 0
     * @param childrenCreated the number of children ever created, which is the next sequence number. ZooKeeper stores
     *     it as {@code cversion}, but reports twice as much minus the number of children
     */
    public record Node(
            String path,
            byte @Nullable [] data,
            List<Permission> acl,
            boolean container,
            long ttlMillis,
            long czxid,
            long ctime,
            long mzxid,
            long mtime,
            long pzxid,
            int version,
            int aversion,
            int childrenCreated) {}

    private final Path target;
    private final Path temporary;
    private final FileChannel channel;
    private final MessageDigest hash = Digests.sha256();
    private final DataOutputStream out;
    private final Blocks.Writer blocks;
    private final NodeOrder order;

    private ZkTreeWriter(Path target, Path temporary, NodeOrder order) throws IOException {
        this.target = target;
        this.temporary = temporary;
        this.order = order;
        this.channel = FileChannel.open(temporary, StandardOpenOption.WRITE);
        this.out = new DataOutputStream(
                new BufferedOutputStream(new DigestOutputStream(Channels.newOutputStream(channel), hash)));
        this.blocks = new Blocks.Writer(out);
    }

    /**
     * Starts a file.
     *
     * @param lastZxid the last zxid of the source. Every zxid after the import is higher
     * @throws FileAlreadyExistsException if the file exists
     */
    public static ZkTreeWriter create(Path file, long lastZxid) throws IOException {
        NodeOrder order = new NodeOrder(lastZxid);
        Path target = file.toAbsolutePath();
        if (Files.exists(target)) {
            throw new FileAlreadyExistsException(target.toString());
        }
        Path temporary = Files.createTempFile(target.getParent(), "." + target.getFileName(), ".tmp");
        ZkTreeWriter writer = new ZkTreeWriter(target, temporary, order);
        writer.out.writeLong(TreeFile.MAGIC);
        writer.out.writeInt(TreeFile.FORMAT);
        writer.out.writeLong(lastZxid);
        return writer;
    }

    /**
     * Adds the next node. Start with the root, and continue depth first with siblings in the natural order of their
     * names. Leave out {@code /zookeeper/config} and {@code /zookeeper/quota} with their subtrees.
     *
     * @throws IllegalArgumentException if the node is invalid or out of order
     */
    public void add(Node node) throws IOException {
        if (node.ttlMillis() < 0
                || node.ttlMillis() > ZNode.TTL_MILLIS_MAX
                || (node.container() && node.ttlMillis() > 0)) {
            throw new IllegalArgumentException("The TTL is " + node.ttlMillis() + " ms. It must be 0 to "
                    + ZNode.TTL_MILLIS_MAX + ", and 0 for a container");
        }
        Acl acl = Acl.of(node.acl().stream()
                .map(each -> new AclEntry(each.permissions(), new Id(each.scheme(), each.id())))
                .toList());
        long lifetime = node.container() ? ZNode.CONTAINER : -node.ttlMillis();
        ImportedNode imported = new ImportedNode(
                node.path(),
                ZNode.of(
                        node.data(),
                        acl,
                        lifetime,
                        node.czxid(),
                        node.ctime(),
                        node.mzxid(),
                        node.mtime(),
                        node.pzxid(),
                        node.version(),
                        node.aversion(),
                        node.childrenCreated()));
        order.add(imported);
        imported.writeTo(blocks.next());
    }

    /** Completes the file, fsyncs it and gives it its name. */
    public void commit() throws IOException {
        if (order.nodes() == 0) {
            throw new IllegalStateException("The tree has no node. Add at least the root");
        }
        blocks.flush();
        out.writeInt(0);
        out.flush();
        out.write(hash.digest());
        out.flush();
        channel.force(true);
        channel.close();
        Files.move(temporary, target);
        try (FileChannel directory = FileChannel.open(target.getParent(), StandardOpenOption.READ)) {
            directory.force(true);
        } catch (AccessDeniedException _) {
            // Windows cannot open a directory.
        }
    }

    /** Deletes the partial file unless it was committed. */
    @Override
    public void close() throws IOException {
        channel.close();
        Files.deleteIfExists(temporary);
    }
}
