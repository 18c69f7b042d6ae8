package io.zab.runtime.backup;

import io.zab.DataDirectoryException;
import io.zab.PeerId;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.message.BootId;
import io.zab.message.Place;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.Applier;
import io.zab.runtime.apply.SnapshotRestore;
import io.zab.runtime.layout.LayoutFiles;
import io.zab.runtime.layout.MountLayouts;
import io.zab.runtime.layout.OldLayoutFiles;
import io.zab.runtime.mount.MountSpec;
import io.zab.runtime.mount.MountTable;
import io.zab.runtime.mount.StateMachineFailure;
import io.zab.runtime.ondisk.OfflineDatabase;
import io.zab.runtime.ondisk.OnDiskMachine;
import io.zab.storage.RepairFiles;
import io.zab.storage.StoredHistory;
import io.zab.storage.disk.FileDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fills empty state machines from a stopped node's directory or from a backup, which it leaves unchanged. */
final class OfflineReplay implements AutoCloseable {
    static final Logger LOG = LoggerFactory.getLogger("io.zab.Backups");
    private static final byte[] NO_RESULT = {};

    interface Query<T> {
        T read(StoredHistory history) throws IOException;
    }

    /** Explains that the state machines could not do an action. */
    interface Failures {
        RuntimeException of(String action, Exception thrown, String lastResort);
    }

    private final MountTable machines;
    private final Failures failures;
    private @Nullable OfflineDatabase database;

    OfflineReplay(MountTable machines, Failures failures) {
        this.machines = machines;
        this.failures = failures;
    }

    /** Runs a query while the directory is locked in the name of {@code user}. */
    static <T> T read(Path directory, String user, Query<T> query) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new DataDirectoryException(directory + " is not a directory");
        }
        try (FileDisk disk = FileDisk.readOnly(directory)) {
            try {
                disk.lock(user);
            } catch (DataDirectoryException e) {
                throw new DataDirectoryException(
                        "Only a stopped node can be salvaged or inspected. " + e.getMessage(), e);
            }
            try (StoredHistory history = StoredHistory.open(disk)) {
                return query.read(history);
            }
        }
    }

    /** @throws DataDirectoryException if the directory is that of a node that is out of service */
    static void requireInService(Path directory) {
        if (Files.exists(directory.resolve(RepairFiles.MARKER))) {
            throw new DataDirectoryException("The state in " + directory + " differed from that of the other nodes."
                    + " Use another node's directory, or delete the file " + RepairFiles.MARKER
                    + " in this one to accept its state");
        }
    }

    /** Passes on the transactions that take effect up to {@code end}, with their mount ids, and the end of each batch. */
    static Applier readLog(
            StoredHistory history, Zxid end, BiConsumer<Integer, Transaction> reader, Consumer<Place> afterBatch)
            throws IOException {
        Applier applier = applierAfter(history.snapshot());
        Applier.Sink sink = sinkUpTo(end, reader);
        history.readLog(batch -> {
            if (!batch.first().isAfter(end)) {
                applier.apply(batch, sink);
                afterBatch.accept(applier.place());
            }
        });
        return applier;
    }

    static Applier applierAfter(@Nullable SnapshotHeader snapshot) {
        // The ids only select the results that an applier reports.
        return new Applier(PeerId.of(1), new BootId(UUID.randomUUID()), snapshot);
    }

    static Applier.Sink sinkUpTo(Zxid end, BiConsumer<Integer, Transaction> reader) {
        return new Applier.Sink() {
            @Override
            public byte[] transaction(int mount, Transaction transaction) {
                if (!transaction.zxid().isAfter(end)) {
                    reader.accept(mount, transaction);
                }
                return NO_RESULT;
            }

            @Override
            public void completed(long sequence, Zxid zxid, @Nullable Object result) {}
        };
    }

    /** Gives the state machine a database in a temporary folder, which {@link #close} deletes. */
    OfflineDatabase attach(OnDiskMachine machine, @Nullable Path parent) throws IOException {
        database = new OfflineDatabase(machine, parent);
        machines.useDatabase(database);
        return database;
    }

    /** Restores the history's snapshot, and applies its log up to {@code end}. */
    Applier replay(ReplayStart start, Zxid end) throws IOException {
        StoredHistory history = start.history();
        SnapshotHeader header = history.snapshot();
        Place base = header == null ? Place.NONE : header.place();
        machines.useLayoutFiles(
                new MountLayouts(new LayoutFiles(history.disk(), LOG::warn), machines.mounts(), true, _ -> {}),
                new OldLayoutFiles(history.disk(), LOG::warn));
        history.readSnapshot((format, state) -> restore(base.zxid(), format, state::open));
        machines.database().endRestore(base);
        if (start.missed() != null) {
            readLog(start.missed(), base.zxid(), this::applyToDatabase, machines.database()::afterBatch);
        }
        Applier applier = readLog(history, end, this::apply, machines.database()::afterBatch);
        if (start.lossy()) {
            migrateSchema(applier.place());
        }
        return applier;
    }

    /** The lost records may include an activation, which no node would repeat for a restored backup. */
    private void migrateSchema(Place end) {
        Objects.requireNonNull(database).thaw();
        try {
            machines.migrateDatabase(new Transaction(end.zxid(), PeerId.of(1), Instant.now(), ByteBuffer.allocate(0)));
        } catch (RuntimeException e) {
            throw failures.of("migrate the schema", e, "");
        }
        machines.database().afterBatch(end);
    }

    void restore(Zxid zxid, int format, SnapshotRestore.Access<InputStream> state) throws IOException {
        SnapshotRestore restore = new SnapshotRestore(zxid, _ -> {});
        try {
            restore.run(
                    (stored, in, again) -> machines.restoreStored(zxid, stored, in, again),
                    format,
                    0,
                    restore.track(state),
                    state);
        } catch (IOException | RuntimeException e) {
            restore.rethrowReadError();
            throw failures.of("restore the snapshot", e, "");
        }
    }

    private void applyToDatabase(int mount, Transaction transaction) {
        if (mount == machines.database().mount()) {
            apply(mount, transaction);
        }
    }

    private void apply(int mount, Transaction transaction) {
        try {
            machines.apply(mount, transaction);
        } catch (IOException | RuntimeException e) {
            // A StateMachineFailure means a missing state machine or codec, which is no reason to give up writes.
            String lastResort =
                    e instanceof StateMachineFailure ? "" : ". " + StateMachineFailure.lastResort(transaction.zxid());
            throw failures.of("apply transaction " + transaction.zxid(), e, lastResort);
        }
    }

    @Override
    public void close() throws IOException {
        if (database != null) {
            database.close();
        }
    }

    /** @throws DataDirectoryException if a mount's commands have changed so that it would misread this log */
    static void requireSameLayouts(StoredHistory history, List<MountSpec> mounts) {
        String refusal = new LayoutFiles(history.disk(), LOG::warn).refusal(mounts, "Use the release that wrote them");
        if (refusal != null) {
            throw new DataDirectoryException("Cannot read " + history.disk().describe() + ": " + refusal);
        }
    }
}
