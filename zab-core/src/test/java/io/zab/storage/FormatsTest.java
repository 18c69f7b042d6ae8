package io.zab.storage;

import static io.zab.storage.Histories.z;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.message.Batch;
import io.zab.message.BatchBuilder;
import io.zab.message.BootId;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.EpochEnds;
import io.zab.message.FormationId;
import io.zab.message.PeerEntry;
import io.zab.message.Promise;
import io.zab.message.RecordKind;
import io.zab.message.SnapshotHeader;
import io.zab.message.StorageId;
import io.zab.storage.disk.InMemoryDisk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Pins one example of each format in docs/internals/formats.md. Changing one changes the on-disk format. */
class FormatsTest {
    private final InMemoryDisk disk = new InMemoryDisk();

    private String hex(String name, long offset, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        disk.open(name, false).read(offset, bytes);
        return HexFormat.of().formatHex(bytes.array());
    }

    @Test
    void identityFormatIsStable() throws IOException {
        new Identity("orders", PeerId.of(1), Histories.STORAGE, 0, 1).write(disk);
        assertThat(text("identity"))
                .isEqualTo("zab data directory\nformat=1\ncluster=orders\npeer=1\n"
                        + "storage=00000000-0000-0007-0000-000000000007\ncrc32c=e84b404f\n");
    }

    @Test
    void identityWithQuarantineFormatIsStable() throws IOException {
        Identity identity = new Identity("orders", PeerId.of(1), Histories.STORAGE, 3, 1);
        identity.write(disk);
        assertThat(text("identity"))
                .isEqualTo("zab data directory\nformat=1\ncluster=orders\npeer=1\n"
                        + "storage=00000000-0000-0007-0000-000000000007\nquarantine=3\ncrc32c=2445fdc0\n");
        assertThat(Identity.read(disk)).isEqualTo(identity);
    }

    @Test
    void startRaisesAnEarlierFormatAndKeepsTheIdentity() throws IOException {
        for (int format = 1; format <= 2; format++) {
            InMemoryDisk old = new InMemoryDisk();
            Histories.open(old).close();
            new Identity("orders", Histories.PEER, Histories.STORAGE, 0, format).write(old);

            Histories.reopen(old, 1 << 20).close();

            assertThat(Identity.read(old)).isEqualTo(new Identity("orders", Histories.PEER, Histories.STORAGE, 0, 3));
        }
    }

    private String text(String name) throws IOException {
        DiskFile file = disk.open(name, false);
        ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
        file.read(0, bytes);
        return new String(bytes.array(), StandardCharsets.UTF_8);
    }

    @Test
    void metaSlotFormatIsStable() throws IOException {
        Meta meta = new Meta(5, new Promise(3, PeerId.of(2)), 4, z(1, 2), z(2, 3), z(1, 7), z(2, 9), z(1, 8), 0);
        MetaFile.write(disk.open("meta", true), meta);
        String copy = hex("meta", 4096, 256);
        assertThat(copy.substring(160)).matches("0*");
        assertThat(copy.substring(0, 160))
                .isEqualTo("5a4d4501217a5f20000000000000000500000000000000030000000200000000"
                        + "0000000000000004000000040000000200000008000000030000000400000007"
                        + "00000008000000090000000400000008");
        assertThat(hex("meta", 4096 + 256, 256)).isEqualTo(copy);
    }

    @Test
    void groupHeaderFormatIsStable() {
        ByteBuffer out = ByteBuffer.allocate(64);
        new GroupHeader(4, 2, 5, z(1, 1), z(1, 1), z(1, 3), 200, 2, 0).put(out);
        assertThat(HexFormat.of().formatHex(out.array()))
                .isEqualTo("5a414201778d9b2e000000000000000400000000000000020000000000000005"
                        + "000000040000000100000004000000010000000400000003000000c800000002");
    }

    @Test
    void formatOfRecycledSegmentsIsStable() throws IOException {
        long salt = 0x8102030405060708L;
        int check = GroupHeader.batchCheck(salt, List.of(Histories.batch(z(1, 1), 2, 3)));
        ByteBuffer out = ByteBuffer.allocate(64);
        new GroupHeader(4, 2, 5, z(1, 1), z(1, 1), z(1, 3), 100, check, salt).put(out);
        MetaFile.write(disk.open("meta", true), Meta.FIRST.naming(salt));

        assertThat(HexFormat.of().formatHex(out.array()))
                .isEqualTo("5a4142023748eb88810203040506070800000000000000020000000000000005"
                        + "0000000400000001000000040000000100000004000000030000006404562f15");
        assertThat(hex("meta", 4096 + 80, 8)).isEqualTo("8102030405060708");
        assertThat(SegmentName.sparePath(salt)).isEqualTo("log/next-8102030405060708.log");
        assertThat(SegmentName.parse("0000000400000001-4-8102030405060708.log"))
                .isEqualTo(new SegmentName(z(1, 1), 4, salt, false));
    }

    @Test
    void batchFormatIsStable() {
        Batch batch = new BatchBuilder(z(1, 0), z(1, 1), 1000, 9)
                .add(RecordKind.TRANSACTION, ByteBuffer.wrap(new byte[] {1, 2, 3}))
                .build();
        byte[] bytes = new byte[batch.lengthBytes()];
        batch.bytes().get(bytes);
        assertThat(HexFormat.of().formatHex(bytes))
                .isEqualTo("00000046a294f0ad000000040000000000000004000000010000000100000000"
                        + "000003e800000009060000000000000000000000000000000000000000000000"
                        + "000003010203");
    }

    @Test
    void snapshotFormatIsStable() throws IOException {
        Configuration configuration = new Configuration(
                new FormationId(new UUID(1, 2)),
                new TreeMap<>(Map.of(PeerId.of(1), new StorageId(new UUID(3, 4)))),
                1024);
        SnapshotHeader header = new SnapshotHeader(
                z(1, 9),
                EpochEnds.EMPTY.extendedTo(z(1, 9), 11),
                List.of(new ConfigurationEntry(z(1, 0), configuration, z(1, 1))),
                List.of(new PeerEntry(PeerId.of(2), z(1, 2), new BootId(new UUID(5, 6)), 7)));
        try (OutputStream out = new SnapshotOutput(disk, "snapshots/example", header)) {
            out.write(new byte[] {1, 2, 3});
        }
        int size = (int) disk.open("snapshots/example", false).size();
        assertThat(hex("snapshots/example", 0, size))
                .isEqualTo("5a534e01a32009180000009d0000000400000009000000020000000000000000"
                        + "0000000000000004000000090000000b00000001000000040000000000000004"
                        + "000000010000002d010000000000000001000000000000000200000400000000"
                        + "0100000001000000000000000300000000000000040000000100000002000000"
                        + "0400000002000000000000000500000000000000060000000000000007000000"
                        + "0312939d950102030000000009c1b0090000000000000003");
    }
}
