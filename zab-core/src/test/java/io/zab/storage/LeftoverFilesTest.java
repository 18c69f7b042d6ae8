package io.zab.storage;

import static io.zab.storage.Histories.all;
import static io.zab.storage.Histories.append;
import static io.zab.storage.Histories.batch;
import static io.zab.storage.Histories.epoch;
import static io.zab.storage.Histories.open;
import static io.zab.storage.Histories.promise;
import static io.zab.storage.Histories.reopen;
import static io.zab.storage.Histories.z;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.EpochEnds;
import io.zab.message.SnapshotHeader;
import io.zab.message.StoreOp;
import io.zab.storage.disk.FileDisk;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Obsolete files stay while another program reads them on Windows, and in a copy that was made in two passes. */
class LeftoverFilesTest {
    private static final long SEGMENT_BYTES = 1024;

    private interface Reader {
        void run() throws IOException;
    }

    /** The batches after {@link #base}. */
    private final List<Batch> history = new ArrayList<>();

    private Zxid base = Zxid.NONE;
    private long accepted;

    @Test
    void anyEarlierCopiesOfDeletedFilesLeaveTheHistoryIntact() throws IOException {
        for (int seed = 0; seed < 60; seed++) {
            Random random = new Random(seed);
            CrashingDisk disk = new CrashingDisk();
            Map<String, byte[]> firstPass = new TreeMap<>();
            try (DiskStore store = open(disk, SEGMENT_BYTES)) {
                work(
                        store,
                        random,
                        1 + seed % 12,
                        () -> disk.names().stream()
                                .filter(_ -> random.nextInt(4) == 0)
                                .forEach(name ->
                                        firstPass.put(name, disk.bytes(name).clone())));
            }
            firstPass.keySet().removeAll(disk.names());
            for (Map.Entry<String, byte[]> copy : firstPass.entrySet()) {
                try (DiskFile file = disk.open(copy.getKey(), true)) {
                    file.write(0, ByteBuffer.wrap(copy.getValue()));
                }
            }
            assertThat(Inspection.of(disk).damages()).as("seed %s", seed).isEmpty();
            assertRecovers(disk, "seed " + seed);
            assertThat(Inspection.of(disk).notes()).as("seed %s", seed).isEmpty();
        }
    }

    @Test
    void leftoverThatWasCopiedDuringAWriteIsDropped() throws IOException {
        CrashingDisk disk = new CrashingDisk();
        String first = new SegmentName(Zxid.NONE, 1).path();
        byte[] copy;
        try (DiskStore store = open(disk, SEGMENT_BYTES)) {
            promise(store, 1);
            history.addAll(append(store, epoch(last(), 1)));
            copy = disk.bytes(first).clone();
            for (int i = 0; i < 6; i++) {
                history.addAll(append(store, batch(last())));
            }
            base = last();
            history.clear();
            writeSnapshot(store, base);
            store.perform(new StoreOp.PublishSnapshot(base, base));
        }
        try (DiskFile file = disk.open(first, true)) {
            file.write(0, ByteBuffer.wrap(copy));
            // The copy has the end of the next group, but zeros in place of its header.
            file.write(4096, ByteBuffer.wrap(new byte[] {1, 2, 3}));
        }

        assertRecovers(disk, "with the copy");
        assertThat(disk.names()).doesNotContain(first);
    }

    /** Only Windows refuses to rename or delete these files. */
    @Test
    void storeWorksAndRestartsWhileAnotherProgramReadsEveryFile(@TempDir Path root) throws IOException {
        FileDisk disk = new FileDisk(root);
        List<InputStream> readers = new ArrayList<>();
        try (DiskStore store = open(disk, SEGMENT_BYTES)) {
            work(store, new Random(1), 12, () -> {
                for (String folder : List.of(SegmentName.FOLDER, Snapshots.FOLDER)) {
                    for (String name : disk.list(folder)) {
                        readers.add(new FileInputStream(
                                root.resolve(folder).resolve(name).toFile()));
                    }
                }
            });
        }
        assertRecovers(new FileDisk(root), "with readers");
        try (DiskStore store = open(new FileDisk(root), SEGMENT_BYTES)) {
            for (InputStream reader : readers) {
                reader.close();
            }
            store.reviewSpares(false);
        }
        assertThat(Inspection.of(FileDisk.readOnly(root)).notes()).isEmpty();
        assertRecovers(new FileDisk(root), "without readers");
    }

    private void assertRecovers(Disk disk, String where) throws IOException {
        try (DiskStore store = reopen(disk, SEGMENT_BYTES)) {
            assertThat(store.recovered().storage()).as(where).isEqualTo(Histories.STORAGE);
            assertThat(all(store, base)).as(where).isEqualTo(history);
        }
    }

    /** Each round appends an epoch, and then truncates the log, publishes a snapshot or installs one. */
    private void work(DiskStore store, Random random, int rounds, Reader reader) throws IOException {
        history.clear();
        base = Zxid.NONE;
        for (int round = 0; round < rounds; round++) {
            accepted += 2;
            promise(store, accepted);
            history.addAll(append(store, epoch(last(), accepted)));
            for (int i = random.nextInt(6); i >= 0; i--) {
                history.addAll(append(store, batch(last())));
                reader.run();
            }
            int count = 1 + random.nextInt(history.size());
            Zxid chosen = history.get(count - 1).last();
            switch (random.nextInt(4)) {
                case 0 -> {
                    writeSnapshot(store, chosen);
                    reader.run();
                    store.perform(new StoreOp.PublishSnapshot(chosen, chosen));
                    history.subList(0, count).clear();
                    base = chosen;
                }
                case 1 -> install(store, z(accepted - random.nextInt(2), 50), reader);
                default -> {
                    store.perform(new StoreOp.Truncate(chosen, Zxid.NONE));
                    history.subList(count, history.size()).clear();
                }
            }
        }
    }

    private void install(DiskStore store, Zxid zxid, Reader reader) throws IOException {
        CrashingDisk leaderDisk = new CrashingDisk();
        try (DiskStore leader = open(leaderDisk)) {
            SnapshotHeader header = writeSnapshot(leader, zxid);
            store.perform(
                    new StoreOp.ReceiveChunk(zxid, 0, ByteBuffer.wrap(leaderDisk.bytes(Snapshots.writtenPath(zxid)))));
            reader.run();
            store.perform(new StoreOp.InstallSnapshot(header));
        }
        history.clear();
        base = zxid;
    }

    private static SnapshotHeader writeSnapshot(DiskStore store, Zxid zxid) throws IOException {
        SnapshotHeader header = new SnapshotHeader(zxid, EpochEnds.of(zxid, 0), List.of(), List.of());
        try (OutputStream out = store.writeSnapshot(header)) {
            out.write(new byte[100]);
        }
        return header;
    }

    private Zxid last() {
        return history.isEmpty() ? base : history.get(history.size() - 1).last();
    }
}
