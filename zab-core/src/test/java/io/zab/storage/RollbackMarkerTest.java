package io.zab.storage;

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
import io.zab.Zxid;
import io.zab.message.StoreOp;
import io.zab.storage.disk.InMemoryDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Rule B9: a node marks its own directory as rolled back, and the next start quarantines it. */
class RollbackMarkerTest {
    private static final long SEGMENT_BYTES = 1024;
    private static final String REASON = "peer 1 was seen with a promise of epoch 7";

    private static CrashingDisk directory() throws IOException {
        CrashingDisk disk = new CrashingDisk();
        try (DiskStore store = open(disk, SEGMENT_BYTES)) {
            promise(store, 1);
            append(store, epoch(Zxid.NONE, 1), batch(z(1, 0)));
        }
        return disk;
    }

    private static void markRolledBack(CrashingDisk disk) throws IOException {
        try (DiskStore store = open(disk, SEGMENT_BYTES)) {
            store.perform(new StoreOp.Condemn(REASON));
        }
    }

    @Test
    void nextStartQuarantinesMarkedDirectoryAndStartsEmpty() throws IOException {
        CrashingDisk disk = directory();
        markRolledBack(disk);
        Quarantined.checkAtStart(disk, SEGMENT_BYTES, "condemned");
        assertThat(new String(disk.bytes("quarantine/1/condemned"), StandardCharsets.UTF_8))
                .isEqualTo(REASON + "\n");
        try (DiskStore store = open(disk, SEGMENT_BYTES)) {
            assertThat(store.recovered().storage()).as("quarantined only once").isEqualTo(Histories.NEXT_STORAGE);
            assertThat(store.recovered().replacesDamaged()).isTrue();
        }
    }

    @Test
    void markedInMemoryDirectoryIsQuarantined() throws IOException {
        InMemoryDisk disk = new InMemoryDisk();
        try (DiskStore store = open(disk, SEGMENT_BYTES)) {
            promise(store, 1);
            store.perform(new StoreOp.Condemn(REASON));
        }
        try (DiskStore store = reopen(disk, SEGMENT_BYTES)) {
            assertThat(store.recovered().storage()).isEqualTo(Histories.NEXT_STORAGE);
            assertThat(store.recovered().promise().epoch()).isZero();
            assertThat(store.recovered().quarantine()).isEqualTo(1);
        }
    }

    @Test
    void markerIsAtomicAndDurableAcrossPowerLoss() throws IOException {
        Random random = new Random(7); // shared, because small seeds all yield similar first values
        for (int operation = 1; ; operation++) {
            CrashingDisk disk = directory().afterPowerLoss(new Random(1));
            DiskStore store = open(disk, SEGMENT_BYTES);
            disk.crashAt(operation);
            boolean crashed = false;
            try {
                store.perform(new StoreOp.Condemn(REASON));
            } catch (CrashingDisk.PowerLoss _) {
                crashed = true;
            }
            for (int variant = 0; variant < 6; variant++) {
                CrashingDisk after = disk.afterPowerLoss(random);
                boolean condemned = after.exists(RollbackMarker.NAME);
                assertThat(condemned || crashed)
                        .as("operation %s, variant %s", operation, variant)
                        .isTrue();
                try (DiskStore next = reopen(after, SEGMENT_BYTES)) {
                    assertThat(next.recovered().storage())
                            .isEqualTo(condemned ? Histories.NEXT_STORAGE : Histories.STORAGE);
                    assertThat(next.recovered().range().last()).isEqualTo(condemned ? Zxid.NONE : z(1, 1));
                }
            }
            if (!crashed) {
                assertThat(operation).as("the write had several crash points").isGreaterThan(3);
                return;
            }
        }
    }

    /** Only the file's existence matters, because a crash may leave it empty. */
    @Test
    void emptyMarkerFileAlsoCausesQuarantine() throws IOException {
        CrashingDisk disk = directory();
        markRolledBack(disk);
        try (DiskFile file = disk.open(RollbackMarker.NAME, false)) {
            file.setSize(0);
        }
        try (DiskStore store = reopen(disk, SEGMENT_BYTES)) {
            assertThat(store.recovered().storage()).isEqualTo(Histories.NEXT_STORAGE);
        }
    }

    @Test
    void markedDirectoryOfAnotherClusterIsRejectedUnchanged() throws IOException {
        CrashingDisk disk = directory();
        markRolledBack(disk);
        Map<String, byte[]> before = Quarantined.files(disk);
        assertThatThrownBy(() -> DiskStore.open(
                        disk, "a test", "payments", Histories.PEER, () -> Histories.NEXT_STORAGE, SEGMENT_BYTES))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("belongs to cluster \"orders\"");
        assertThat(Quarantined.files(disk)).containsExactlyInAnyOrderEntriesOf(before);
    }

    @Test
    void inspectionReportsRollbackReason() throws IOException {
        CrashingDisk disk = directory();
        markRolledBack(disk);
        assertThat(Inspection.of(disk).damages().toString())
                .contains(
                        "condemned",
                        "older state than other peers observed",
                        REASON,
                        "The next start quarantines the directory");
    }
}
