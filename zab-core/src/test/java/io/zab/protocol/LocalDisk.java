package io.zab.protocol;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.EpochEnds;
import io.zab.message.HistoryRange;
import io.zab.message.Promise;
import io.zab.message.ReadOp;
import io.zab.message.ReadResult;
import io.zab.message.RecordKind;
import io.zab.message.Recovered;
import io.zab.message.SnapshotHeader;
import io.zab.message.StorageId;
import io.zab.message.StoreOp;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The data directory of a {@link LocalCluster} node. It loses nothing, and its snapshots hold only their header. */
public final class LocalDisk {
    private static final int BATCHES_PER_READ = 8;

    final List<Batch> log = new ArrayList<>();
    private final StorageId storage;
    private Promise promise;
    private @Nullable SnapshotHeader snapshot;

    LocalDisk(StorageId storage) {
        this(storage, Promise.NONE, null);
    }

    public LocalDisk(StorageId storage, Promise promise, @Nullable SnapshotHeader snapshot) {
        this.storage = storage;
        this.promise = promise;
        this.snapshot = snapshot;
    }

    public LocalDisk copy() {
        LocalDisk copy = new LocalDisk(storage, promise, snapshot);
        copy.log.addAll(log);
        return copy;
    }

    void store(StoreOp op) {
        if (op instanceof StoreOp.Append append) {
            log.add(append.batch());
        } else if (op instanceof StoreOp.Truncate truncate) {
            log.removeIf(batch -> batch.last().isAfter(truncate.to()));
        } else if (op instanceof StoreOp.SavePromise save) {
            promise = save.promise();
        } else if (op instanceof StoreOp.InstallSnapshot install) {
            snapshot = install.header();
            log.clear();
        }
    }

    ReadResult read(ReadOp op) {
        if (op instanceof ReadOp.ReadLog read) {
            return new ReadResult.Batches(log.stream()
                    .dropWhile(batch -> !batch.previous().equals(read.after()))
                    .limit(BATCHES_PER_READ)
                    .toList());
        }
        return op instanceof ReadOp.OpenSnapshot
                ? new ReadResult.SnapshotOpened(snapshot, 1)
                : new ReadResult.SnapshotBytes(OnePeer.bytes("s"));
    }

    Recovered recover() {
        Zxid base = snapshot == null ? Zxid.NONE : snapshot.zxid();
        EpochEnds ends = snapshot == null ? EpochEnds.EMPTY : snapshot.ends();
        List<ConfigurationEntry> entries = new ArrayList<>(snapshot == null ? List.of() : snapshot.configurations());
        for (Batch batch : log) {
            ends = ends.extendedTo(batch.last(), batch.leadership());
            if (batch.kind() == RecordKind.SEAL) {
                Zxid sealed = new Zxid(batch.firstPayload().getLong());
                entries.replaceAll(entry -> entry.zxid().equals(sealed) ? entry.sealedAt(batch.first()) : entry);
            } else if (batch.kind() == RecordKind.CONFIGURATION
                    || batch.kind() == RecordKind.EPOCH && batch.firstPayload().hasRemaining()) {
                entries.add(new ConfigurationEntry(batch.first(), Configuration.decode(batch.firstPayload()), null));
            }
        }
        return new Recovered(storage, promise, snapshot, new HistoryRange(base, ends), entries);
    }

    public long count(RecordKind kind) {
        return log.stream().filter(batch -> batch.kind() == kind).count();
    }
}
