package io.zab.storage;

import static io.zab.storage.Histories.append;
import static io.zab.storage.Histories.batch;
import static io.zab.storage.Histories.epoch;
import static io.zab.storage.Histories.open;
import static io.zab.storage.Histories.promise;
import static io.zab.storage.Histories.z;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A value that zab never writes is corruption, even under a valid checksum. Such values caused crashes and loops. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ImpossibleValuesTest {
    private final CrashingDisk disk = new CrashingDisk();
    private final String segment;

    ImpossibleValuesTest() throws IOException {
        try (DiskStore store = open(disk)) {
            promise(store, 1);
            append(store, epoch(Zxid.NONE, 1), batch(z(1, 0), 2, 10));
            store.prove();
        }
        segment = "log/" + disk.list("log").get(0);
    }

    /** The offsets are those of the three zxids and the length. A length of -64 leads back to the same header. */
    @ParameterizedTest
    @CsvSource({"32, -1", "40, -1", "48, -1", "56, -64", "56, -2147483648"})
    void groupHeaderWithNegativeFieldIsCorruption(int offset, int value) throws IOException {
        rewrite(segment, 0, GroupHeader.BYTES, header -> header.putInt(offset, value));

        assertCorruption();
    }

    @Test
    void groupWithoutBatchesIsCorruption() throws IOException {
        rewrite(segment, 0, GroupHeader.BYTES, header -> header.putLong(48, 0).putLong(56, 0));
        rewrite(
                segment,
                512,
                GroupHeader.BYTES,
                header -> header.putLong(40, 0).putLong(48, 0).putLong(56, -64L << 32));

        assertCorruption();
    }

    /** The offsets are those of the slot number, epoch, leader, generation and the five zxids. */
    @ParameterizedTest
    @CsvSource({
        "8, 2147483647",
        "16, -1",
        "16, 1",
        "24, -1",
        "24, 65536",
        "32, -1",
        "40, -1",
        "48, -1",
        "56, -1",
        "64, -1",
        "72, -1"
    })
    void metaSlotWithFieldOutOfRangeIsCorruption(int offset, int value) throws IOException {
        rewriteMeta(slot -> slot.putInt(offset, value));

        assertCorruption();
    }

    @Test
    void durableBoundWithinABatchIsCorruption() throws IOException {
        rewriteMeta(slot -> slot.putLong(64, z(1, 1).value()));

        assertCorruption();
    }

    private void rewriteMeta(Consumer<ByteBuffer> change) throws IOException {
        for (int copy : new int[] {0, 256, 4096, 4096 + 256}) {
            rewrite(MetaFile.NAME, copy, 256, change);
        }
    }

    private void rewrite(String name, int position, int length, Consumer<ByteBuffer> change) throws IOException {
        ByteBuffer bytes =
                ByteBuffer.wrap(disk.bytes(name).clone(), position, length).slice();
        change.accept(bytes);
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(8, length - 8));
        try (DiskFile file = disk.open(name, false)) {
            file.write(position, bytes.putInt(4, (int) crc.getValue()));
        }
    }

    private void assertCorruption() throws IOException {
        assertThat(Inspection.of(disk).isUsable()).isFalse();
        Quarantined.checkAtStart(disk, 1 << 20, "an impossible value");
    }
}
