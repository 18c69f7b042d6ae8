package io.zab.runtime.backup;

import io.zab.StoredTransaction;
import io.zab.ZabException;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.Applier;
import io.zab.runtime.continuous.ClusterFiles;
import io.zab.runtime.continuous.Moment;
import io.zab.runtime.continuous.Period;
import io.zab.runtime.mount.DeferredReplay;
import io.zab.storage.Backup;
import io.zab.storage.BackupFile;
import io.zab.storage.BufferedOutput;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A full backup and the copied log after it, presented as the backup that a salvage up to the same record would write. It needs no
 * state machine and no temporary file.
 */
public final class FolderBackup implements Backup {
    private static final int CHUNK_BYTES = 64 << 10;

    private final ClusterFiles files;
    private final Period period;
    private final BackupFile base;
    private final List<Period.Cursor> cursors = new ArrayList<>();

    public FolderBackup(ClusterFiles files, Period period) throws IOException {
        this.files = files;
        this.period = period;
        this.base = BackupFile.openUnverified(period.backup()); // Finding the period has verified it.
    }

    /** Returns whether this is a folder of backups, as opposed to a file or a data directory. */
    public static boolean isFolder(Path source) {
        return Files.isDirectory(source) && !BackupFile.isDataDirectory(source);
    }

    /** @throws ZabException if a moment is asked of a source that holds only one */
    public static void requireFolder(Path source, Moment moment) {
        if (!(moment instanceof Moment.End)) {
            requireFolder(source, "the state at " + moment);
        }
    }

    /** @param wanted what the user asked for, to name in the refusal */
    public static void requireFolder(Path source, String wanted) {
        if (!isFolder(source)) {
            throw new ZabException("Cannot read " + wanted + " from " + source + ", because it "
                    + (Files.exists(source) ? "is no folder of backups" : "does not exist")
                    + ". Give the cluster's folder in the backup directory");
        }
    }

    @Override
    public SnapshotHeader header() {
        SnapshotHeader start = base.header();
        Zxid end = period.end().zxid();
        return end.equals(start.zxid())
                ? start
                : new SnapshotHeader(
                        end,
                        start.ends().extendedTo(end, period.end().place().leadership()),
                        period.configurations(),
                        List.of());
    }

    @Override
    public int format() {
        return period.logBytes() == 0 ? base.format() : DeferredReplay.SNAPSHOT_FORMAT;
    }

    @Override
    public InputStream state() throws IOException {
        return period.logBytes() == 0 ? base.state() : new State();
    }

    /** Includes the records after the period, because a restore must exceed their fencing tokens. */
    @Override
    public long highestEpoch() throws IOException {
        return Math.max(base.highestEpoch(), files.lastKnown().epoch());
    }

    @Override
    public void close() throws IOException {
        try (base) {
            for (Period.Cursor cursor : cursors) {
                cursor.close();
            }
        }
    }

    private static final class Chunk extends ByteArrayOutputStream {
        ByteBuffer content() {
            return ByteBuffer.wrap(buf, 0, count);
        }
    }

    /** Produces the {@link DeferredReplay} a chunk at a time. */
    private final class State extends InputStream {
        private enum Part {
            BASE,
            LOG,
            NONE
        }

        private final Chunk chunk = new Chunk();
        private final DataOutputStream out = new BufferedOutput(chunk);
        private final InputStream baseState = base.state();
        private final Period.Cursor log = period.openLog();
        private final Applier applier = OfflineReplay.applierAfter(base.header());
        private final List<StoredTransaction> effective = new ArrayList<>();
        private final Applier.Sink sink = OfflineReplay.sinkUpTo(
                period.end().zxid(), (mount, transaction) -> effective.add(new StoredTransaction(mount, transaction)));
        private ByteBuffer unread = ByteBuffer.allocate(0);
        private Part next = Part.BASE;

        State() throws IOException {
            cursors.add(log);
            DeferredReplay.writeBaseHead(out, base.format());
        }

        private boolean fill() throws IOException {
            if (!unread.hasRemaining() && next != Part.NONE) {
                chunk.reset();
                while (next != Part.NONE && chunk.size() < CHUNK_BYTES) {
                    next = next == Part.BASE ? writeBase() : writeLog();
                }
                out.flush();
                unread = chunk.content();
            }
            return unread.hasRemaining();
        }

        private Part writeBase() throws IOException {
            byte[] bytes = baseState.readNBytes(CHUNK_BYTES);
            DeferredReplay.writeBaseChunk(out, bytes);
            return bytes.length > 0 ? Part.BASE : Part.LOG;
        }

        private Part writeLog() throws IOException {
            Batch batch = log.next();
            if (batch == null) {
                DeferredReplay.writeEnd(out);
                DeferredReplay.writeLayouts(out, period.readLayouts());
                return Part.NONE;
            }
            applier.apply(batch, sink);
            for (StoredTransaction stored : effective) {
                DeferredReplay.write(out, stored);
            }
            effective.clear();
            return Part.LOG;
        }

        @Override
        public int read() throws IOException {
            return fill() ? unread.get() & 0xFF : -1;
        }

        /** Reads fewer bytes only at the end, as a stream on a file does. */
        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            Objects.checkFromIndexSize(offset, length, bytes.length);
            int done = 0;
            while (done < length && fill()) {
                int count = Math.min(length - done, unread.remaining());
                unread.get(bytes, offset + done, count);
                done += count;
            }
            return done == 0 && length > 0 ? -1 : done;
        }

        @Override
        public int available() throws IOException {
            return fill() ? unread.remaining() : 0;
        }

        @Override
        public void close() throws IOException {
            log.close();
        }
    }
}
