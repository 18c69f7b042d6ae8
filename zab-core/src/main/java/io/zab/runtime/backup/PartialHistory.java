package io.zab.runtime.backup;

import io.zab.DataDirectoryException;
import io.zab.SalvagePlan;
import io.zab.StoredTransaction;
import io.zab.ZabException;
import io.zab.Zxid;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.Applier;
import io.zab.runtime.layout.LayoutFiles;
import io.zab.runtime.mount.DeferredReplay;
import io.zab.storage.BackupFile;
import io.zab.storage.StoredHistory;
import io.zab.storage.disk.NewFile;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A directory's history up to a chosen record, which may be inside a batch. It uses no state machine. */
final class PartialHistory {
    private final StoredHistory history;
    private final SalvagePlan plan;
    private final SnapshotHeader header;

    PartialHistory(StoredHistory whole, Zxid end) throws IOException {
        history = whole.covering(end, end);
        SalvagePlan all = whole.plan();
        plan = new SalvagePlan(end, all.lastKnownZxid(), all.highestEpoch(), all.corruption());
        if (history.isIncomplete()) {
            throw new DataDirectoryException(
                    "The snapshot is incomplete: an observer that skips data wrote it. Use a voter's directory");
        }
        SnapshotHeader reached = replay(history, end, _ -> {}).snapshotHeader();
        if (reached == null) {
            throw new ZabException("The cluster did not exist yet at " + end + ". Choose a later zxid");
        }
        // A restore discards the peer table, which here would include the rest of the batch.
        header = new SnapshotHeader(end, reached.ends().cutAfter(end), reached.configurations(), List.of());
    }

    static StoredTransaction read(StoredHistory whole, Zxid zxid) throws IOException {
        List<StoredTransaction> found = new ArrayList<>();
        if (zxid.counter() > 0) {
            replay(whole.covering(new Zxid(zxid.value() - 1), zxid), zxid, stored -> {
                if (stored.transaction().zxid().equals(zxid)) {
                    found.add(stored);
                }
            });
        }
        if (found.isEmpty()) {
            throw new ZabException("Record " + zxid + " reaches no state machine: it is zab's own, or a repeated"
                    + " request. Use the zxid that the node's failure names");
        }
        return found.getFirst();
    }

    /** Passes on the transactions that take effect, up to {@code end}. */
    private static Applier replay(StoredHistory history, Zxid end, Consumer<StoredTransaction> reader)
            throws IOException {
        Applier applier = OfflineReplay.readLog(
                history,
                end,
                (mount, transaction) -> reader.accept(new StoredTransaction(mount, transaction)),
                _ -> {});
        if (applier.applied().isBefore(end)) {
            List<String> corruption = history.plan().corruption();
            String advice = corruption.isEmpty()
                    ? "Check the zxid, or use another node's directory"
                    : "Corruption may hide it: " + corruption.getFirst()
                            + ". If the zxid is correct, use another node's directory";
            throw new ZabException("The log has no record " + end + ". The last one before it is " + applier.applied()
                    + ". " + advice);
        }
        return applier;
    }

    /** The snapshot and the log that reach the chosen record. */
    StoredHistory history() {
        return history;
    }

    SnapshotHeader header() {
        return header;
    }

    SalvagePlan plan() {
        return plan;
    }

    /** Records the highest epoch, because a restore must exceed the fencing tokens of the lost records. */
    void write(NewFile target) throws IOException {
        BackupFile.write(
                target,
                header,
                DeferredReplay.SNAPSHOT_FORMAT,
                plan.highestEpoch(),
                this::writeState,
                () -> {},
                () -> {});
    }

    private void writeState(DataOutputStream out) throws IOException {
        if (history.snapshot() == null) {
            DeferredReplay.writeNoBase(out);
        }
        history.readSnapshot((format, state) -> DeferredReplay.writeBase(out, format, state.open()));
        try {
            replay(history, plan.zxid(), stored -> {
                try {
                    DeferredReplay.write(out, stored);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
        DeferredReplay.writeEnd(out);
        DeferredReplay.writeLayouts(out, new LayoutFiles(history.disk(), OfflineReplay.LOG::warn));
    }
}
