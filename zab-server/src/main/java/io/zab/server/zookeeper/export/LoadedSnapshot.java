package io.zab.server.zookeeper.export;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.CheckedInputStream;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.InputArchive;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.persistence.SnapStream;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that has passed its checksums. ZooKeeper applies writes while it takes one, so the tree may hold any of the
 * transactions from {@link #zxid} to {@link #endZxid}, and is consistent only once the logs have repeated them.
 */
final class LoadedSnapshot {
    /** The version of the digest that ZooKeeper 3.6 to 3.9 compute. */
    static final int DIGEST_VERSION = 2;

    /** The digest of the whole tree after a transaction. */
    record Digest(long zxid, long value) {}

    final DataTree tree = new DataTree();
    final Map<Long, Integer> sessions = new HashMap<>();
    final long zxid;
    long endZxid;

    @Nullable
    Digest digest;

    private LoadedSnapshot(long zxid) {
        this.zxid = zxid;
        this.endZxid = zxid;
    }

    /** Reads a snapshot with the zxid of its name, and throws if it is corrupt. */
    static LoadedSnapshot read(Path file, long zxid) throws IOException {
        LoadedSnapshot snapshot = new LoadedSnapshot(zxid);
        boolean plain = SnapStream.getStreamMode(String.valueOf(file.getFileName())) == SnapStream.StreamMode.CHECKED;
        // The limit keeps a corrupt length from exhausting the heap.
        long fieldBytesMax = Math.min(LogReader.RECORD_BYTES_MAX, plain ? Files.size(file) : Long.MAX_VALUE);
        try (CheckedInputStream in = SnapStream.getInputStream(file.toFile())) {
            InputArchive archive = new BinaryInputArchive(new DataInputStream(in), (int) fieldBytesMax, 0);
            FileSnap.deserialize(snapshot.tree, snapshot.sessions, archive);
            SnapStream.checkSealIntegrity(in, archive);
            snapshot.readTrailers(in, archive);
        } catch (RuntimeException e) {
            throw new IOException(e.toString(), e);
        } catch (Error e) {
            // Snappy reports some corrupt input with an Error.
            if (e.getClass().getName().startsWith("org.xerial.snappy.")) {
                throw new IOException(e.getMessage(), e);
            }
            throw e;
        }
        snapshot.tree.lastProcessedZxid = zxid;
        return snapshot;
    }

    /**
     * Reads the digest and the last zxid, which depend on the server's version and settings. Each starts with a zxid and
     * ends with a checksum, whose first four bytes are zero. A digest has its version in that position.
     */
    private void readTrailers(CheckedInputStream in, InputArchive archive) throws IOException {
        for (byte[] start = in.readNBytes(Long.BYTES); start.length > 0; start = in.readNBytes(Long.BYTES)) {
            long checksum = in.getChecksum().getValue();
            int version = archive.readInt("version");
            long trailerZxid = ByteBuffer.wrap(start).getLong();
            if (version == 0) {
                if (archive.readInt("checksum") != (int) checksum) {
                    throw new IOException("CRC corruption");
                }
                archive.readString("end");
            } else if (version < DIGEST_VERSION) {
                archive.readString("digest");
                SnapStream.checkSealIntegrity(in, archive);
            } else {
                long value = archive.readLong("digest");
                SnapStream.checkSealIntegrity(in, archive);
                digest = version == DIGEST_VERSION && trailerZxid > 0 ? new Digest(trailerZxid, value) : null;
            }
            if (!Zxids.isStartOfEpoch(trailerZxid)) {
                endZxid = Math.max(endZxid, trailerZxid);
            }
        }
    }
}
