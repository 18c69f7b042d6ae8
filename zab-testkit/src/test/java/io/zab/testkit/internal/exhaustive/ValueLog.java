package io.zab.testkit.internal.exhaustive;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.EpochEnds;
import io.zab.message.HistoryRange;
import io.zab.message.Promise;
import io.zab.message.ReadOp;
import io.zab.message.ReadResult;
import io.zab.message.Recovered;
import io.zab.message.StorageId;
import io.zab.message.StoreOp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * A data directory modelled as values rather than bytes: the durable state, and the pending operations that a crash may
 * lose. It has no snapshots, because a history here has only about a dozen records.
 */
final class ValueLog {
    private record Pending(long number, StoreOp op) {}

    private final StorageId storage;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private final ArrayList<Batch> batches = new ArrayList<>();
    private Promise promise = Promise.NONE;
    private Zxid committed = Zxid.NONE;

    ValueLog(StorageId storage) {
        this.storage = storage;
    }

    /** Returns the number of unsynced operations. */
    int pending() {
        return pending.size();
    }

    void offer(long number, StoreOp op) {
        pending.add(new Pending(number, op));
    }

    /** Makes the first {@code count} pending operations durable and returns the number of the last one. */
    long sync(int count) {
        long last = 0;
        for (int i = 0; i < count; i++) {
            Pending next = pending.remove();
            last = next.number;
            if (next.op instanceof StoreOp.SavePromise save) {
                promise = save.promise();
            } else {
                perform(next.op, batches);
            }
            if (next.op instanceof StoreOp.Truncate cut) {
                committed = Zxid.max(committed, cut.committed());
            }
        }
        return last;
    }

    private static void perform(StoreOp op, List<Batch> on) {
        if (op instanceof StoreOp.Append append) {
            on.add(append.batch());
        } else if (op instanceof StoreOp.Truncate truncate) {
            on.removeIf(batch -> batch.last().isAfter(truncate.to()));
        } else if (!(op instanceof StoreOp.SavePromise)) {
            throw new IllegalStateException("The exhaustive search does not support snapshots: " + op);
        }
    }

    /** Simulates a crash that only the first {@code kept} pending operations survive. */
    void crash(int kept) {
        sync(kept);
        pending.clear();
    }

    /** Reads the log, including pending operations. */
    ReadResult read(ReadOp op) {
        if (!(op instanceof ReadOp.ReadLog read)) {
            throw new IllegalStateException("The exhaustive search does not support snapshots: " + op);
        }
        List<Batch> all = new ArrayList<>(batches);
        pending.forEach(one -> perform(one.op, all));
        List<Batch> found = new ArrayList<>();
        int bytes = 0;
        for (Batch batch : all) {
            if (batch.first().isAfter(read.after())
                    && (found.isEmpty() || bytes + batch.lengthBytes() <= read.maxBytes())) {
                found.add(batch);
                bytes += batch.lengthBytes();
            }
        }
        return found.isEmpty()
                ? new ReadResult.Unavailable("no record follows " + read.after())
                : new ReadResult.Batches(found);
    }

    List<Batch> content() {
        return List.copyOf(batches);
    }

    Recovered recovered() {
        EpochEnds ends = EpochEnds.EMPTY;
        List<ConfigurationEntry> configurations = new ArrayList<>();
        for (Batch batch : batches) {
            ends = ends.extendedTo(batch.last(), batch.leadership());
            learn(batch, configurations);
        }
        return new Recovered(storage, promise, null, new HistoryRange(Zxid.NONE, ends), configurations, committed, 0);
    }

    private static void learn(Batch batch, List<ConfigurationEntry> configurations) {
        switch (batch.kind()) {
            case EPOCH, CONFIGURATION -> {
                if (batch.firstPayload().hasRemaining()) {
                    configurations.add(
                            new ConfigurationEntry(batch.first(), Configuration.decode(batch.firstPayload()), null));
                }
            }
            case SEAL -> {
                Zxid named = new Zxid(batch.firstPayload().getLong());
                configurations.replaceAll(entry -> entry.zxid().equals(named) ? entry.sealedAt(batch.first()) : entry);
            }
            default -> {}
        }
    }
}
