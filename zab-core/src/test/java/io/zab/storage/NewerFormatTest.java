package io.zab.storage;

import static io.zab.storage.Histories.append;
import static io.zab.storage.Histories.batch;
import static io.zab.storage.Histories.epoch;
import static io.zab.storage.Histories.open;
import static io.zab.storage.Histories.promise;
import static io.zab.storage.Histories.z;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.DataDirectoryException;
import io.zab.Zxid;
import io.zab.message.EpochEnds;
import io.zab.message.SnapshotHeader;
import io.zab.message.StoreOp;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Data from a newer version is rejected with an explanation. It is not corruption, so nothing is quarantined. */
class NewerFormatTest {
    private final CrashingDisk disk = new CrashingDisk();

    @BeforeEach
    void write() throws IOException {
        try (DiskStore store = open(disk)) {
            promise(store, 1);
            append(store, epoch(Zxid.NONE, 1), batch(z(1, 0)));
            SnapshotHeader header = new SnapshotHeader(z(1, 1), EpochEnds.of(z(1, 1), 0), List.of(), List.of());
            try (OutputStream out = store.writeSnapshot(header)) {
                out.write(new byte[100]);
            }
            store.perform(new StoreOp.PublishSnapshot(z(1, 1), Zxid.NONE));
        }
    }

    private void refused(String what, int newest) {
        List<String> names = disk.names();
        assertThatThrownBy(() -> open(disk))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContainingAll(what, "has format " + (newest + 1), "up to " + newest);
        assertThatThrownBy(() -> Inspection.of(disk)).isInstanceOf(DataDirectoryException.class);
        assertThat(disk.names()).isEqualTo(names);
    }

    /** Increments the format and recomputes the checksum over it, as a later version would. */
    private void raise(String name, int at, int length) {
        byte[] bytes = disk.bytes(name);
        bytes[at + 3]++;
        CRC32C crc = new CRC32C();
        crc.update(bytes, at, 4);
        crc.update(bytes, at + 8, length - 8);
        ByteBuffer.wrap(bytes).putInt(at + 4, (int) crc.getValue());
        overwrite(name, bytes);
    }

    private void overwrite(String name, byte[] bytes) {
        byte[] before = disk.bytes(name);
        for (int i = 0; i < bytes.length; i++) {
            disk.flip(name, i, before[i] ^ bytes[i]);
        }
    }

    @Test
    void rejectsIdentityOfNewerFormat() {
        String head = new String(disk.bytes("identity"), StandardCharsets.UTF_8)
                .replace("format=3", "format=4")
                .replaceFirst("crc32c=.*\n", "");
        CRC32C crc = new CRC32C();
        crc.update(head.getBytes(StandardCharsets.UTF_8));
        overwrite(
                "identity",
                String.format("%scrc32c=%08x\n", head, crc.getValue()).getBytes(StandardCharsets.UTF_8));
        refused("identity", 3);
    }

    @Test
    void rejectsMetaSlotOfNewerFormat() {
        raise("meta", 4096, 256);
        refused("meta", 1);
    }

    @Test
    void rejectsGroupOfNewerFormat() {
        raise("log/0000000000000000-1.log", 0, GroupHeader.BYTES);
        raise("log/0000000000000000-1.log", 0, GroupHeader.BYTES);
        refused("a group in the log", 2);
    }

    @Test
    void rejectsSnapshotOfNewerFormat() {
        String name = Snapshots.path(z(1, 1));
        raise(name, 0, ByteBuffer.wrap(disk.bytes(name)).getInt(8));
        raise(name, 0, ByteBuffer.wrap(disk.bytes(name)).getInt(8));
        raise(name, 0, ByteBuffer.wrap(disk.bytes(name)).getInt(8));
        raise(name, 0, ByteBuffer.wrap(disk.bytes(name)).getInt(8));
        raise(name, 0, ByteBuffer.wrap(disk.bytes(name)).getInt(8));
        refused(name, 5);
    }

    @Test
    void corruptFormatByteIsTreatedAsCorruption() throws IOException {
        disk.flip("log/0000000000000000-1.log", 3, 2);
        Quarantined.checkAtStart(disk, 1 << 20, "log");
    }
}
