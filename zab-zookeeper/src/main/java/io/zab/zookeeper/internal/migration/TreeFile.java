package io.zab.zookeeper.internal.migration;

import io.zab.zookeeper.internal.auth.AclTable;
import io.zab.zookeeper.internal.auth.Digests;
import io.zab.zookeeper.internal.state.ImportedNode;
import io.zab.zookeeper.internal.wire.Blocks;
import io.zab.zookeeper.internal.wire.JuteReader;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A verified file with an exported tree. It holds {@link #MAGIC}, the format, the source's last zxid, the nodes in {@link
 * Blocks}, an empty block, and the SHA-256 of all that.
 *
 * @param id the start of the SHA-256, which identifies the import in the log
 * @param treeBytes what the nodes will count towards the tree's limit
 * @param blockChecksums the CRC32C of each block that has nodes
 */
public record TreeFile(
        Path path,
        long id,
        long sourceZxid,
        long nodes,
        long treeBytes,
        int blockBytesMax,
        List<Integer> blockChecksums) {
    /** "ZABZKTRE" in ASCII. */
    public static final long MAGIC = 0x5a41425a4b545245L;

    public static final int FORMAT = 1;

    /** Receives the blocks of a file. */
    interface BlockReader {
        void accept(int number, byte[] block) throws IOException, InterruptedException;
    }

    /** Reads the whole file, and throws if it is not an intact export. */
    public static TreeFile verify(Path path) throws IOException {
        try {
            return read(path, (_, _) -> {});
        } catch (InterruptedException e) {
            throw new AssertionError("the block reader does not wait", e);
        }
    }

    /**
     * Reads the file again, and passes on each block that has nodes. It never passes on a block that has changed since
     * the verification, because a later start or another node would complete the import with it.
     */
    void readBlocks(BlockReader reader) throws IOException, InterruptedException {
        TreeFile again = read(path, (number, block) -> {
            requireUnchanged(number < blockChecksums.size() && blockChecksums.get(number) == checksum(block));
            reader.accept(number, block);
        });
        requireUnchanged(again.id == id);
    }

    private static void requireUnchanged(boolean unchanged) throws IOException {
        if (!unchanged) {
            throw new IOException("the file changed during the import. Restore it and start this node again");
        }
    }

    private static int checksum(byte[] block) {
        CRC32C checksum = new CRC32C();
        checksum.update(block);
        return (int) checksum.getValue();
    }

    private static TreeFile read(Path path, BlockReader reader) throws IOException, InterruptedException {
        MessageDigest hash = Digests.sha256();
        try (DataInputStream in =
                new DataInputStream(new DigestInputStream(new BufferedInputStream(Files.newInputStream(path)), hash))) {
            if (in.readLong() != MAGIC) {
                throw new IOException("it is not an exported tree");
            }
            int format = in.readInt();
            if (format != FORMAT) {
                throw new IOException("it has format " + format + ", and this version reads only " + FORMAT);
            }
            NodeOrder order = new NodeOrder(in.readLong());
            int largest = 0;
            List<Integer> checksums = new ArrayList<>();
            for (byte[] block = Blocks.readBlock(in); block.length > 0; block = Blocks.readBlock(in)) {
                for (JuteReader nodes = new JuteReader(block); nodes.remaining() > 0; ) {
                    order.add(ImportedNode.read(nodes, AclTable.EMPTY));
                }
                largest = Math.max(largest, block.length);
                reader.accept(checksums.size(), block);
                checksums.add(checksum(block));
            }
            byte[] actual = hash.digest();
            if (!Arrays.equals(actual, in.readNBytes(actual.length + 1))) {
                throw new IOException("its checksum is wrong");
            }
            return new TreeFile(
                    path,
                    ByteBuffer.wrap(actual).getLong() | 1,
                    order.sourceZxid(),
                    order.nodes(),
                    order.bytes(),
                    largest,
                    List.copyOf(checksums));
        } catch (EOFException e) {
            throw new IOException("it ends early", e);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
