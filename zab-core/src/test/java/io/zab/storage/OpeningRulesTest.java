package io.zab.storage;

import static io.zab.storage.Histories.append;
import static io.zab.storage.Histories.batch;
import static io.zab.storage.Histories.epoch;
import static io.zab.storage.Histories.open;
import static io.zab.storage.Histories.promise;
import static io.zab.storage.Histories.z;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Zxid;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Directories that no crash can produce are quarantined. Each test violates one recovery rule. */
class OpeningRulesTest {
    private static final long SEGMENT_BYTES = 1024;

    private final CrashingDisk disk = new CrashingDisk();

    private void assertQuarantined(CrashingDisk where, String... expected) throws IOException {
        assertThat(Inspection.of(where).damages().toString()).contains(expected);
        Quarantined.checkAtStart(where, SEGMENT_BYTES, String.join(" ", expected));
    }

    @Test
    void logEndingBeforeDurableBoundIsCorruption() throws IOException {
        try (DiskStore store = open(disk, SEGMENT_BYTES)) {
            promise(store, 1);
            append(store, epoch(Zxid.NONE, 1), batch(z(1, 0)));
        }
        disk.cut("log/0000000000000000-1.log", 512);
        assertQuarantined(disk, "log/0000000000000000-1.log", "ends at 1:0", "durable up to 1:1");
    }

    @Test
    void missingNewestSegmentIsCorruptionEvenIfUnproven() throws IOException {
        DiskStore store = open(disk, SEGMENT_BYTES);
        promise(store, 1);
        append(store, epoch(Zxid.NONE, 1), batch(z(1, 0)), batch(z(1, 1)), batch(z(1, 2)));
        CrashingDisk killed = disk.afterKill();
        String newest = "log/" + killed.list("log").get(1);
        killed.delete(newest);
        assertQuarantined(killed, newest, "missing");
    }

    @Test
    void logBeyondAcceptedEpochIsCorruption() throws IOException {
        try (DiskStore store = open(disk, SEGMENT_BYTES)) {
            promise(store, 1);
            append(store, epoch(Zxid.NONE, 1), epoch(z(1, 0), 2));
        }
        assertQuarantined(disk, "ends at 2:0", "the accepted epoch is only 1");
    }

    /** A segment is created only after the previous one is synced, which proves it durable before any slot does. */
    @Test
    void badBytesBeforeNewlyCreatedSegmentAreCorruption() throws IOException {
        DiskStore store = open(disk, SEGMENT_BYTES);
        promise(store, 1);
        append(store, epoch(Zxid.NONE, 1), batch(z(1, 0)), batch(z(1, 1)));
        disk.crashAt(3); // create the file, sync the folder, write the slot
        assertThatThrownBy(() -> append(store, batch(z(1, 2)))).isInstanceOf(CrashingDisk.PowerLoss.class);
        assertThat(disk.operations().get(2)).startsWith("write meta");
        CrashingDisk killed = disk.afterKill();
        CrashingDisk oldSlot = withoutLastSlot(killed);
        oldSlot.flip("log/0000000000000000-1.log", 1024 + 100, 1);
        assertQuarantined(oldSlot, "log/0000000000000000-1.log", "a later segment exists");
    }

    /** As if the write of the newest slot had not begun. */
    private static CrashingDisk withoutLastSlot(CrashingDisk disk) {
        int slot = disk.bytes("meta")[15] > disk.bytes("meta")[4096 + 15] ? 0 : 4096;
        for (int i = 0; i < 512; i++) {
            disk.flip("meta", slot + i, disk.bytes("meta")[slot + i]);
        }
        return disk;
    }

    @Test
    void missingMiddleSegmentIsCorruption() throws IOException {
        try (DiskStore store = open(disk, SEGMENT_BYTES)) {
            promise(store, 1);
            append(store, epoch(Zxid.NONE, 1));
            for (int i = 0; i < 12; i++) {
                append(store, batch(z(1, i)));
            }
        }
        assertThat(disk.list("log")).hasSizeGreaterThan(3);
        disk.delete("log/" + disk.list("log").get(1));
        assertQuarantined(disk, "log/" + disk.list("log").get(0), "the next segment starts at");
    }

    @Test
    void missingOldestSegmentWithoutSnapshotIsCorruption() throws IOException {
        try (DiskStore store = open(disk, SEGMENT_BYTES)) {
            promise(store, 1);
            append(store, epoch(Zxid.NONE, 1), batch(z(1, 0)), batch(z(1, 1)), batch(z(1, 2)), batch(z(1, 3)));
        }
        disk.delete("log/" + disk.list("log").get(0));
        assertQuarantined(disk, "oldest segment", "there is no snapshot");
    }

    @Test
    void segmentUnderAnotherSegmentsNameIsCorruption() throws IOException {
        try (DiskStore store = open(disk, SEGMENT_BYTES)) {
            promise(store, 1);
            append(store, epoch(Zxid.NONE, 1));
            for (int i = 0; i < 12; i++) {
                append(store, batch(z(1, i)));
            }
        }
        String first = "log/" + disk.list("log").get(0);
        String second = "log/" + disk.list("log").get(1);
        disk.rename(second, first);
        assertQuarantined(disk, first, "offset 0");
    }
}
