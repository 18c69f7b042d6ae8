package io.zab.testkit.internal.sim;

import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.message.Place;
import io.zab.message.Recovered;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.ondisk.DatabaseControl;
import io.zab.storage.Checkpoint;
import io.zab.testkit.internal.disk.SimFolders;
import io.zab.testkit.internal.model.Mix;
import io.zab.testkit.internal.model.Violation;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Two more state machines of a process, which both hash every transaction into a number: one on the heap, and one in a
 * {@link ModelDatabase} under the real {@link DatabaseControl}. They differ if a command is lost or repeated.
 */
final class SimMounts {
    /** A view of both state machines, and the snapshot format that it has. */
    record View(int format, Snapshot bytes) {}

    private final SimDatabases.Mode mode;
    private final ModelDatabase database;
    private final @Nullable DatabaseControl control;
    private final Map<Zxid, Long> expected;
    private final Coverage coverage;

    final long keptLogBytes;
    /** How long an export takes. */
    final long exportNanos;

    private long heap;
    private Zxid resumedAt = Zxid.NONE;

    SimMounts(
            SimDatabases.Mode mode,
            ModelDatabase database,
            Map<Zxid, Long> expected,
            Coverage coverage,
            long keptLogBytes,
            long exportNanos) {
        this.mode = mode;
        this.database = database;
        this.control = mode == SimDatabases.Mode.HEAP ? null : new DatabaseControl(database);
        this.expected = expected;
        this.coverage = coverage;
        this.keptLogBytes = keptLogBytes;
        this.exportNanos = exportNanos;
    }

    void start(@Nullable Checkpoint checkpoint, Recovered recovered) throws IOException {
        if (control == null) {
            return;
        }
        control.openEmpty();
        SnapshotHeader base = recovered.snapshot();
        if (checkpoint != null && base != null) {
            resumedAt = control.resume(checkpoint.folder(), base.place(), recovered.range())
                    .zxid();
            coverage.hit(control.isAhead() ? DatabaseEvent.RESUMED_AHEAD : DatabaseEvent.RESUMED_AT_THE_CHECKPOINT);
            if (mode == SimDatabases.Mode.FULL_SNAPSHOTS) {
                coverage.hit(DatabaseEvent.MOVED_BACK);
            }
        } else if (base != null) {
            coverage.hit(DatabaseEvent.REBUILT_AT_A_START);
        }
        control.deleteOthers(recovered.range().last());
    }

    boolean hasDatabase() {
        return control != null;
    }

    Zxid resumedAt() {
        return resumedAt;
    }

    void hit(DatabaseEvent event) {
        coverage.hit(event);
    }

    void apply(Transaction transaction) {
        heap = Mix.in(heap, transaction.zxid().value());
        // The size is inflated, so that a few transactions fill a commit.
        if (control == null
                || control.admits(transaction.zxid(), transaction.payload().limit() << 12)) {
            database.value = Mix.in(database.value, transaction.zxid().value());
        }
    }

    void afterBatch(Place end) throws IOException {
        expected.putIfAbsent(end.zxid(), heap);
        if (control != null) {
            control.afterBatch(end);
        }
    }

    boolean isAhead() {
        return control != null && control.isAhead();
    }

    void commit() throws IOException {
        if (control != null) {
            control.commit();
        }
    }

    /** Returns the state that a read or a view sees through a second connection. */
    long read() throws IOException {
        commit();
        long stored =
                control == null ? database.value : database.folder().last().value();
        if (stored != heap) {
            throw Violation.of("D4", "a read or a view sees the database and the other mount at different positions");
        }
        return stored;
    }

    boolean owesCheckpoint() {
        return control != null && mode == SimDatabases.Mode.CHECKPOINTS && control.owesCheckpoint();
    }

    /** Takes a view, which the caller must {@link #endView}. */
    View fullCopy(Snapshot others) throws IOException {
        long value = read();
        database.inUse = true;
        return new View(1, out -> {
            out.writeLong(value);
            out.writeLong(value);
            others.writeTo(out);
        });
    }

    /** Like {@link #fullCopy}, but returns a checkpoint if this process takes them. */
    View snapshot(Zxid position, Snapshot others) throws IOException {
        if (mode != SimDatabases.Mode.CHECKPOINTS) {
            return fullCopy(others);
        }
        Checkpoint head = new Checkpoint(0, Objects.requireNonNull(control).beginCheckpoint(), 2);
        long value = read();
        SimFolders.Commit commit = database.folder().last();
        database.inUse = true;
        coverage.hit(DatabaseEvent.CHECKPOINT);
        return new View(Checkpoint.SNAPSHOT_FORMAT, out -> {
            head.write(out);
            database.sync(commit);
            database.folder().pin(position);
            out.writeLong(value);
            others.writeTo(out);
        });
    }

    void endView() {
        database.inUse = false;
    }

    /** Reads the start of a snapshot. */
    void restore(int format, DataInputStream in, SnapshotHeader header) throws IOException {
        if (format == Checkpoint.SNAPSHOT_FORMAT) {
            if (control == null || !Checkpoint.read(in).folder().equals(control.folder())) {
                throw Violation.of("D5", "a peer restores the checkpoint of another at %s", header.zxid());
            }
        } else {
            if (control != null) {
                control.beginRestore();
                coverage.hit(DatabaseEvent.FOLDER_REPLACED);
                if (database.value != 0) {
                    throw Violation.of("D3", "a restore at %s gets a used database", header.zxid());
                }
            }
            database.value = in.readLong();
        }
        heap = in.readLong();
        if (control != null) {
            control.endRestore(header.place());
        }
    }
}
