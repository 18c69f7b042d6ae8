package io.zab.testkit.internal.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.DataDirectoryException;
import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.BatchBuilder;
import io.zab.message.BootId;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.EpochEnds;
import io.zab.message.FormationId;
import io.zab.message.PeerEntry;
import io.zab.message.Promise;
import io.zab.message.ReadOp;
import io.zab.message.ReadResult;
import io.zab.message.RecordKind;
import io.zab.message.Recovered;
import io.zab.message.RequestBlock;
import io.zab.message.SnapshotHeader;
import io.zab.message.StorageId;
import io.zab.message.StoreOp;
import io.zab.storage.Disk;
import io.zab.storage.DiskFile;
import io.zab.storage.DiskStore;
import io.zab.storage.Inspection;
import io.zab.storage.disk.InMemoryDisk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** The files of a small data directory with a snapshot, two epochs, a truncation and every kind of record. */
final class SampleDirectory {
    static final Zxid SNAPSHOT = Zxid.of(1, 4);

    private static final PeerId PEER = PeerId.of(1);
    private static final StorageId STORAGE = new StorageId(new UUID(7, 7));
    private static final Configuration CONFIGURATION =
            new Configuration(new FormationId(new UUID(1, 1)), new TreeMap<>(Map.of(PEER, STORAGE)), 1 << 20);

    private final SortedMap<String, byte[]> files = new TreeMap<>();

    /**
     * Writes the directory.
     *
     * @param stoppedCleanly false for a killed process, whose last group may be a torn tail
     */
    SampleDirectory(boolean stoppedCleanly, int snapshotFormat, byte[] state) throws IOException {
        Disk disk = new InMemoryDisk();
        List<Batch> batches = batches();
        try (DiskStore store = open(disk)) {
            store.perform(new StoreOp.SavePromise(new Promise(2, PEER)));
            append(store, batches.subList(0, 1));
            append(store, batches.subList(1, 4));
            try (OutputStream out = store.writeSnapshot(header(), snapshotFormat)) {
                out.write(state);
            }
            store.perform(new StoreOp.PublishSnapshot(SNAPSHOT, Zxid.NONE));
            append(store, List.of(batch(Zxid.of(1, 5), Zxid.of(1, 6), RecordKind.VOID, ByteBuffer.allocate(0))));
            store.perform(new StoreOp.Truncate(SNAPSHOT.plus(1), Zxid.NONE));
            append(store, batches.subList(4, 6));
            append(store, batches.subList(6, 7));
            if (stoppedCleanly) {
                store.prove();
            }
            for (String folder : List.of("", "log/", "snapshots/")) {
                for (String name : disk.list(folder.replace("/", ""))) {
                    files.put(folder + name, read(disk.open(folder + name, false)));
                }
            }
        }
    }

    /** Returns a valid history. */
    static List<Batch> batches() {
        RequestBlock requests = new RequestBlock.Builder(0)
                .add(RecordKind.BIRTH, 0, 1, 0, 0, ByteBuffer.allocate(16))
                .add(RecordKind.TRANSACTION, 3, 1, Zxid.of(1, 2).value(), 1, ByteBuffer.allocate(5))
                .add(RecordKind.VOID, 0, 1, Zxid.of(1, 2).value(), 2, ByteBuffer.allocate(0))
                .build();
        ByteBuffer sealed = ByteBuffer.allocate(8).putLong(0, Zxid.of(1, 0).value());
        return List.of(
                batch(Zxid.NONE, Zxid.of(1, 0), RecordKind.EPOCH, CONFIGURATION.encode()),
                batch(Zxid.of(1, 0), Zxid.of(1, 1), RecordKind.SEAL, sealed),
                new BatchBuilder(Zxid.of(1, 1), Zxid.of(1, 2), 9, 5)
                        .add(requests)
                        .build(),
                batch(Zxid.of(1, 4), Zxid.of(1, 5), RecordKind.TRANSACTION, ByteBuffer.allocate(20)),
                batch(Zxid.of(1, 5), Zxid.of(2, 0), RecordKind.EPOCH, ByteBuffer.allocate(0)),
                batch(Zxid.of(2, 0), Zxid.of(2, 1), RecordKind.CONFIGURATION, CONFIGURATION.encode()),
                batch(Zxid.of(2, 1), Zxid.of(2, 2), RecordKind.TRANSACTION, ByteBuffer.allocate(3)));
    }

    private static Batch batch(Zxid previous, Zxid first, RecordKind kind, ByteBuffer payload) {
        return new BatchBuilder(previous, first, 9, 5).add(kind, payload).build();
    }

    private static SnapshotHeader header() {
        return new SnapshotHeader(
                SNAPSHOT,
                EpochEnds.EMPTY.extendedTo(SNAPSHOT, 5),
                List.of(new ConfigurationEntry(Zxid.of(1, 0), CONFIGURATION, Zxid.of(1, 1))),
                List.of(new PeerEntry(PEER, Zxid.of(1, 2), new BootId(new UUID(0, 0)), 2)));
    }

    private static void append(DiskStore store, List<Batch> group) throws IOException {
        for (Batch batch : group) {
            store.perform(new StoreOp.Append(batch));
        }
        store.sync();
    }

    private static byte[] read(DiskFile file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
        file.read(0, bytes);
        return bytes.array();
    }

    static DiskStore open(Disk disk) throws IOException {
        return DiskStore.open(disk, "a fuzz test", "orders", PEER, () -> STORAGE, 4096);
    }

    /** Returns the sorted paths that start with {@code prefix}. */
    List<String> paths(String prefix) {
        return files.keySet().stream().filter(path -> path.startsWith(prefix)).toList();
    }

    byte[] file(String path) {
        return files.get(path).clone();
    }

    /** Returns a copy of the directory in which one file has other content. */
    Disk with(String path, byte[] content) throws IOException {
        Disk disk = new InMemoryDisk();
        disk.createFolder("log");
        disk.createFolder("snapshots");
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            byte[] bytes = file.getKey().equals(path) ? content : file.getValue();
            disk.open(file.getKey(), true).write(0, ByteBuffer.wrap(bytes));
        }
        return disk;
    }

    /**
     * Runs what {@code verify} and a node's start run. The start must refuse the directory, quarantine it, or recover
     * a history that can be read to its end and that the next start recovers again.
     *
     * @return whether the start recovered the directory
     */
    static boolean recovers(Disk disk) throws IOException {
        boolean usable;
        try {
            usable = Inspection.of(disk).isUsable();
        } catch (DataDirectoryException _) {
            usable = false;
        }
        Recovered recovered;
        try (DiskStore store = open(disk)) {
            recovered = store.recovered();
            if (disk.exists("quarantine")) {
                assertThat(usable)
                        .as("verify accepts a directory that the start quarantines")
                        .isFalse();
                return false;
            }
            Zxid at = recovered.range().base();
            while (store.read(new ReadOp.ReadLog(at, 100)) instanceof ReadResult.Batches read) {
                at = read.batches().get(read.batches().size() - 1).last();
            }
            assertThat(at).isEqualTo(recovered.range().last());
        } catch (DataDirectoryException _) {
            return false;
        }
        try (DiskStore again = open(disk)) {
            assertThat(again.recovered()).isEqualTo(recovered);
        }
        return true;
    }
}
