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
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.DataDirectoryException;
import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.EpochEnds;
import io.zab.message.Recovered;
import io.zab.message.SnapshotHeader;
import io.zab.message.StoreOp;
import io.zab.storage.disk.InMemoryDisk;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** All corruption is detected. It causes a quarantine if it affects needed data, and is only reported otherwise. */
class CorruptionTest {
    private static final long SEGMENT_BYTES = 1024;

    /** A cleanly closed directory with two snapshots and segments of two generations. */
    private static CrashingDisk stopped() throws IOException {
        CrashingDisk disk = new CrashingDisk();
        try (DiskStore store = open(disk, SEGMENT_BYTES)) {
            promise(store, 1);
            append(store, epoch(Zxid.NONE, 1));
            for (int i = 0; i < 8; i++) {
                append(store, batch(z(1, i), 1, 20));
            }
            snapshot(store, z(1, 2), Zxid.NONE);
            snapshot(store, z(1, 4), Zxid.NONE);
            store.perform(new StoreOp.Truncate(z(1, 6), Zxid.NONE));
            append(store, batch(z(1, 6), 1, 20), batch(z(1, 7), 2, 30));
        }
        return disk;
    }

    private static void snapshot(DiskStore store, Zxid zxid, Zxid keepFrom) throws IOException {
        SnapshotHeader header = new SnapshotHeader(zxid, EpochEnds.of(zxid, 0), List.of(), List.of());
        try (OutputStream out = store.writeSnapshot(header)) {
            out.write(new byte[100]);
        }
        store.perform(new StoreOp.PublishSnapshot(zxid, keepFrom));
    }

    @Test
    void inspectionOfIntactDirectoryFindsNoProblems() throws IOException {
        Inspection inspection = Inspection.of(stopped());
        assertThat(inspection.damages()).isEmpty();
        assertThat(inspection.notes()).isEmpty();
        assertThat(inspection.first()).isEqualTo(z(1, 0));
        assertThat(inspection.last()).isEqualTo(z(1, 9));
        assertThat(inspection.bound()).isEqualTo(z(1, 9));
        assertThat(inspection.records()).isEqualTo(10);
        assertThat(inspection.snapshots()).containsExactly(z(1, 2), z(1, 4));
        assertThat(inspection.snapshot()).isEqualTo(z(1, 4));
    }

    @Test
    void detectsFlippedBitAtAnyOffset() throws IOException {
        CrashingDisk original = stopped();
        Recovered expected;
        try (DiskStore store = open(original.afterKill(), SEGMENT_BYTES)) {
            expected = store.recovered();
        }
        for (String name : original.names()) {
            byte[] bytes = original.bytes(name);
            for (int offset = 0; offset < bytes.length; offset++) {
                if (name.equals("meta") && offset >= 512 && offset < 4096) {
                    continue; // the gap between the slots is never read or written
                }
                if (bytes[offset] == 0 && offset % 8 != 0) {
                    continue; // testing one in eight zero bytes is enough
                }
                CrashingDisk disk = original.afterKill();
                disk.flip(name, offset, 1 << offset / 8 % 8);
                checkDetected(disk, name, offset, expected);
            }
        }
    }

    private static void checkDetected(CrashingDisk disk, String name, int offset, Recovered expected)
            throws IOException {
        String where = name + " offset " + offset;
        List<String> reported = new ArrayList<>();
        boolean usable = false;
        try {
            Inspection inspection = Inspection.of(disk);
            usable = inspection.isUsable();
            inspection.damages().forEach(damage -> reported.add(damage.toString()));
            reported.addAll(inspection.notes());
        } catch (DataDirectoryException newer) {
            reported.add(name + newer.getMessage());
        }
        assertThat(reported).as(where).isNotEmpty().allMatch(line -> line.contains(name));
        Map<String, byte[]> before = Quarantined.files(disk);
        try (DiskStore store = reopen(disk, SEGMENT_BYTES)) {
            assertThat(usable)
                    .as("reported as usable: " + where)
                    .isEqualTo(!store.recovered().replacesDamaged());
            if (!store.recovered().replacesDamaged()) {
                // The byte has a copy or is not needed, so the recovered state must be unchanged.
                assertThat(store.recovered()).as(where).isEqualTo(expected);
                return;
            }
            Quarantined.check(store, disk, before, where);
        }
    }

    @Test
    void missingRequiredFileCausesQuarantine() throws IOException {
        CrashingDisk original = stopped();
        int needed = 0;
        for (String name : original.names()) {
            CrashingDisk disk = original.afterKill();
            disk.delete(name);
            Inspection inspection = Inspection.of(disk);
            if (isNeeded(name, original)) {
                needed++;
                assertThat(inspection.damages()).as(name).isNotEmpty();
                Quarantined.checkAtStart(disk, SEGMENT_BYTES, name);
            } else {
                try (DiskStore store = open(disk, SEGMENT_BYTES)) {
                    assertThat(store.recovered().range().last()).as(name).isEqualTo(z(1, 9));
                }
            }
        }
        assertThat(needed).isGreaterThan(4);
    }

    /** Snapshots before the base, and segments that end at or before it, are not needed. */
    private static boolean isNeeded(String name, CrashingDisk disk) {
        if (name.startsWith("snapshots/")) {
            return name.equals(Snapshots.path(z(1, 4)));
        }
        if (!name.startsWith("log/")) {
            return true;
        }
        Zxid start = SegmentName.parse(name.substring(4)).start();
        return disk.list("log").stream()
                .map(file -> SegmentName.parse(file).start())
                .noneMatch(next -> next.isAfter(start) && !next.isAfter(z(1, 4)));
    }

    /** No later group proves the last group durable, so corruption in it looks like a torn write. */
    @Test
    void corruptByteCountsAsTornTailOnlyInLastGroup() throws IOException {
        CrashingDisk original = new CrashingDisk();
        DiskStore store = open(original, 1 << 20);
        promise(store, 1);
        append(store, epoch(Zxid.NONE, 1));
        String segment = "log/" + original.list("log").get(0);
        append(store, batch(z(1, 0), 1, 30));
        int before = 512;
        append(store, batch(z(1, 1), 2, 200));
        int last = 1024;
        int end = last + GroupHeader.BYTES + batch(z(1, 1), 2, 200).lengthBytes();
        for (int offset = before; offset < end; offset++) {
            CrashingDisk disk = original.afterKill();
            disk.flip(segment, offset, 0x10);
            if (offset < last) {
                Quarantined.checkAtStart(disk, 1 << 20, "offset " + offset);
            } else {
                try (DiskStore reopened = open(disk)) {
                    assertThat(reopened.recovered().range().last()).isEqualTo(z(1, 1));
                }
            }
        }
    }

    @Test
    void unprovenGroupSurvivesTheScanOfALargeTornGroup() throws IOException {
        CrashingDisk original = new CrashingDisk();
        DiskStore store = open(original, 1 << 20);
        promise(store, 1);
        append(store, epoch(Zxid.NONE, 1));
        append(store, batch(z(1, 0), 1, 100_000));
        append(store, batch(z(1, 1), 1, 100_000));
        CrashingDisk disk = original.afterKill();
        disk.flip("log/" + disk.list("log").get(0), 150_000, 0x10);

        open(disk).close();

        assertThat(Inspection.of(disk).damages()).isEmpty();
        assertThat(Inspection.of(disk).last()).isEqualTo(z(1, 1));
    }

    @Test
    void logTruncatedAtAnyByteKeepsCompleteGroups() throws IOException {
        CrashingDisk original = new CrashingDisk();
        DiskStore store = open(original, 1 << 20);
        promise(store, 1);
        List<Batch> batches = append(store, epoch(Zxid.NONE, 1), batch(z(1, 0), 1, 30), batch(z(1, 1), 2, 200));
        String segment = "log/" + original.list("log").get(0);
        int firstEnd = 512 + GroupHeader.BYTES + batches.get(1).lengthBytes();
        int secondEnd = 1024 + GroupHeader.BYTES + batches.get(2).lengthBytes();
        for (int size = 512; size <= secondEnd; size++) {
            CrashingDisk disk = original.afterKill();
            disk.cut(segment, size);
            int whole = size < firstEnd ? 1 : size < secondEnd ? 2 : 3;
            try (DiskStore reopened = open(disk)) {
                assertThat(all(reopened, Zxid.NONE)).as("size %s", size).isEqualTo(batches.subList(0, whole));
            }
        }
    }

    @Test
    void provenLogIsNeverTreatedAsTornTail() throws IOException {
        CrashingDisk original = new CrashingDisk();
        DiskStore store = open(original, 1 << 20);
        promise(store, 1);
        append(store, epoch(Zxid.NONE, 1), batch(z(1, 0), 1, 30));
        store.prove();
        append(store, batch(z(1, 1), 2, 200));
        store.prove();
        String segment = "log/" + original.list("log").get(0);
        int end = 1024 + GroupHeader.BYTES + batch(z(1, 1), 2, 200).lengthBytes();
        for (int size = 0; size < end; size++) {
            CrashingDisk disk = original.afterKill();
            disk.cut(segment, size);
            Quarantined.checkAtStart(disk, 1 << 20, "size " + size);
        }
    }

    @Test
    void eitherMetaSlotMayBeLostAfterProve() throws IOException {
        CrashingDisk original = new CrashingDisk();
        DiskStore store = open(original);
        promise(store, 1);
        append(store, epoch(Zxid.NONE, 1));
        promise(store, 2);
        store.prove();
        for (int slot : new int[] {0, 4096}) {
            CrashingDisk disk = original.afterKill();
            loseSlot(disk, slot);
            try (DiskStore reopened = reopen(disk, 1 << 20)) {
                assertThat(reopened.recovered().storage()).isEqualTo(Histories.STORAGE);
                assertThat(reopened.recovered().promise().epoch()).isEqualTo(2);
                assertThat(reopened.recovered().range().last()).isEqualTo(z(1, 0));
            }
        }
    }

    /** Recovery rewrites the tail into files that only the new slot refers to, and deletes the originals. */
    @Test
    void eitherMetaSlotMayBeLostAfterRecovery() throws IOException {
        CrashingDisk original = new CrashingDisk();
        DiskStore store = open(original);
        promise(store, 1);
        List<Batch> written = append(store, epoch(Zxid.NONE, 1), batch(z(1, 0), 1, 30), batch(z(1, 1), 2, 200));
        CrashingDisk killed = original.afterKill();
        DiskStore started = open(killed);
        assertThat(all(started, Zxid.NONE)).isEqualTo(written);
        for (int slot : new int[] {0, 4096}) {
            CrashingDisk disk = killed.afterKill();
            loseSlot(disk, slot);
            try (DiskStore reopened = reopen(disk, 1 << 20)) {
                assertThat(all(reopened, Zxid.NONE))
                        .as("without the slot at %s", slot)
                        .isEqualTo(written);
            }
        }
    }

    @Test
    void secondProveWritesNothing() throws IOException {
        DiskStore store = open(new CrashingDisk());
        promise(store, 1);
        append(store, epoch(Zxid.NONE, 1));
        store.prove();
        long before = store.syncs();
        store.prove();
        assertThat(store.syncs()).isEqualTo(before);
    }

    @Test
    void detectsLostMetaSlotThatAGroupRefersTo() throws IOException {
        CrashingDisk disk = new CrashingDisk();
        DiskStore store = open(disk);
        promise(store, 1);
        append(store, epoch(Zxid.NONE, 1));
        promise(store, 2);
        append(store, batch(z(1, 0)));
        int slot = disk.bytes("meta")[15] > disk.bytes("meta")[4096 + 15] ? 0 : 4096;
        loseSlot(disk, slot);
        assertThat(Inspection.of(disk).damages().toString()).contains("meta", "was once durable");
        Quarantined.checkAtStart(disk, 1 << 20, "meta");
    }

    @Test
    void rejectsDirectoryOfAnotherClusterOrPeerNamingBothValues() throws IOException {
        InMemoryDisk disk = new InMemoryDisk();
        open(disk).close();
        assertThatThrownBy(() -> DiskStore.open(disk, "t", "shop", Histories.PEER, () -> Histories.STORAGE, 1 << 20))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("\"orders\"")
                .hasMessageContaining("\"shop\"");
        assertThatThrownBy(() -> DiskStore.open(disk, "t", "orders", PeerId.of(3), () -> Histories.STORAGE, 1 << 20))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("peer 1")
                .hasMessageContaining("peer 3");
    }

    private static void loseSlot(CrashingDisk disk, int slot) {
        for (int i = 0; i < 512; i++) {
            disk.flip("meta", slot + i, 0xFF);
        }
    }
}
