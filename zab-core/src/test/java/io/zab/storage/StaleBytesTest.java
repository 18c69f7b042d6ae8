package io.zab.storage;

import static io.zab.storage.Histories.batch;
import static io.zab.storage.Histories.z;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.BatchBuilder;
import io.zab.message.RecordKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A recycled file's earlier bytes are neither records nor corruption, and they do not hide real corruption. */
class StaleBytesTest {
    private static final int SECTOR = 512;

    /** The offset of the first payload in a group. */
    private static final int PAYLOAD_OFFSET = GroupHeader.BYTES + Batch.HEADER_BYTES + 27;

    private final CrashingDisk disk = new CrashingDisk();
    private final RecyclingLog log = new RecyclingLog(disk);

    private static Batch withPayload(Zxid previous, byte[] payload) {
        return new BatchBuilder(previous, previous.plus(1), 0, 0)
                .add(RecordKind.TRANSACTION, ByteBuffer.wrap(payload))
                .build();
    }

    /** Returns a payload that puts the header of a late group, in that format, on every sector boundary. */
    private static byte[] imitation(int format) {
        ByteBuffer payload = ByteBuffer.allocate(3 * RecyclingLog.SEGMENT_BYTES);
        for (int at = SECTOR - PAYLOAD_OFFSET; at + SECTOR < payload.capacity(); at += SECTOR) {
            new GroupHeader(1, 1_000, 1_000, z(1, 900), z(1, 900), z(1, 901), 100, 1, format == 1 ? 0 : 1)
                    .put(payload.position(at));
            if (format > 2) {
                CRC32C crc = new CRC32C();
                crc.update(payload.put(at + 3, (byte) format).slice(at, 4));
                crc.update(payload.slice(at + 8, GroupHeader.BYTES - 8));
                payload.putInt(at + 4, (int) crc.getValue());
            }
        }
        return payload.array();
    }

    private static void overwrite(CrashingDisk image, String name, int offset, ByteBuffer bytes) throws IOException {
        try (DiskFile file = image.open(name, false)) {
            file.write(offset, bytes);
            file.sync();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void payloadThatImitatesAGroupIsIgnored(int format) throws IOException {
        log.start().write(withPayload(log.durable, imitation(format)));
        log.withSpares(1);
        assertThat(Inspection.of(disk.afterKill()).isSound()).isTrue();
        log.checkRecovers(disk.afterKill(), log.durable);

        log.writeSmall();
        assertThat(disk.bytes(log.readySpare()))
                .endsWith(new byte[1])
                .hasSizeGreaterThan(3 * RecyclingLog.SEGMENT_BYTES);
        assertThat(Inspection.of(disk.afterKill()).isSound()).isTrue();
        assertThat(log.checkRecovers(disk.afterKill(), log.durable)).isEqualTo(log.durable);
        assertThat(new IntactPrefix(disk).lastKnown()).isEqualTo(log.durable);
    }

    @Test
    void cleanStopInARecycledSegmentLeavesNothingToRepair() throws IOException {
        log.start().write(withPayload(log.durable, imitation(1)));
        log.withSpares(1).writeSmall();
        log.close();

        Inspection inspection = Inspection.of(disk);

        assertThat(SegmentName.parse(log.newestSegment().substring(4)).isRecycled())
                .isTrue();
        assertThat(inspection.isSound()).isTrue();
        assertThat(inspection.notes()).isEmpty();
        assertThat(inspection.last()).isEqualTo(log.durable);
    }

    @Test
    void staleBatchInATornGroupIsNotRecoveredOrSalvaged() throws IOException {
        log.start().withSpares(1).writeSmall();
        log.finishHousekeeping();
        Zxid before = log.durable;
        Batch first = batch(before, 1, SECTOR - PAYLOAD_OFFSET);
        log.write(first, batch(first.last(), 1, 100));
        // The group's second sector never reached the disk, and the bytes there imitate its second batch.
        CrashingDisk torn = disk.afterKill();
        overwrite(
                torn,
                log.newestSegment(),
                2 * SECTOR,
                withPayload(first.last(), new byte[100]).bytes());

        assertThat(new IntactPrefix(torn).last()).isEqualTo(before);
        assertThat(log.checkRecovers(torn, before)).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void lostWriteBeforeALaterGroupIsCorruption(int group) throws IOException {
        log.start().withSpares(1);
        byte[] stale = disk.bytes(log.readySpare());
        for (int i = 0; i < 3; i++) {
            log.writeSmall();
        }
        for (boolean renamed : List.of(false, true)) {
            String name = log.readySpare();
            if (renamed) {
                log.finishHousekeeping();
                name = log.newestSegment();
            }
            CrashingDisk image = disk.afterKill();
            overwrite(image, name, group * SECTOR, ByteBuffer.wrap(stale, group * SECTOR, SECTOR));

            assertThat(Inspection.of(image).isSound()).isFalse();
            assertThat(new IntactPrefix(image).lastKnown()).isEqualTo(log.durable);
            assertQuarantined(image);
        }
    }

    @Test
    void deletedSpareThatMayHoldRecordsIsCorruption() throws IOException {
        log.start().withSpares(1).writeSmall();
        CrashingDisk image = disk.afterKill();

        image.lose(log.readySpare());

        assertQuarantined(image);
    }

    @Test
    void lostSlotThatNamedAUsedSpareIsCorruption() throws IOException {
        log.start().withSpares(1).writeSmall();
        CrashingDisk image = disk.afterKill();
        long newest = MetaFile.read(image.open("meta", false)).meta().number();

        overwrite(image, "meta", (int) (newest % 2 * 4096), ByteBuffer.allocate(SECTOR));

        assertThat(new IntactPrefix(image).last()).isEqualTo(log.durable);
        assertQuarantined(image);
    }

    @Test
    void segmentsWithTheSameStartAreCorruption() throws IOException {
        log.start().withSpares(1).writeSmall();
        log.close();

        disk.open(log.newestSegment().replaceFirst("-\\w{16}\\.log", ".log"), true)
                .close();

        assertQuarantined(disk);
    }

    private static void assertQuarantined(CrashingDisk image) throws IOException {
        assertThat(Histories.reopen(image, RecyclingLog.SEGMENT_BYTES)
                        .recovered()
                        .storage())
                .isEqualTo(Histories.NEXT_STORAGE);
    }
}
