package io.zab.runtime.mount;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.protocol.control.Announcement;
import io.zab.protocol.control.MachineKind;
import io.zab.protocol.control.MountVersion;
import io.zab.runtime.layout.StoredLayouts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AnnouncementTest {
    private static final MountVersion MOUNT = new MountVersion(7, "m", 2);

    private static void assertBytes(Announcement announcement, String hex) throws IOException {
        byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
        assertThat(announcement.encode(128)).isEqualTo(bytes);
        assertThat(Announcement.decode(ByteBuffer.wrap(bytes))).isEqualTo(announcement);
    }

    @Test
    void announcementsKeepTheirReleasedBytes() throws IOException {
        assertBytes(new Announcement.Runs(MOUNT), "0007 00016d 00000002");
        assertBytes(new Announcement.Runs(MountVersion.APPLICATION), "0000 0000 00000001");
        assertBytes(new Announcement.Request(MOUNT), "0007 00016d 00000002 01 0000");
        assertBytes(new Announcement.Reply(MOUNT, List.of(PeerId.of(65_000))), "0007 00016d 00000002 02 0001 fde8");
        assertBytes(new Announcement.KindQuestion(), "ffff 0000 00000001");
    }

    @ParameterizedTest
    @CsvSource({
        "APP, 0003415050",
        "KV, 00024b56",
        "STAND_IN, 00085354414e445f494e",
        "NONE, 00044e4f4e45",
        "INCOMPLETE, 000a494e434f4d504c455445"
    })
    void kindsKeepTheirReleasedBytesInTheLogAndInSnapshots(MachineKind kind, String name) throws IOException {
        assertBytes(new Announcement.OwnKind(kind), "ffff" + name + "00000001");

        UnnamedMachine machine = new UnnamedMachine(null, true, new SkippedState(() -> false, _ -> {}));
        byte[] stored = HexFormat.of().parseHex("000000010003" + name + "00000001");
        machine.restoreKinds(SnapshotEnd.read(new ByteArrayInputStream(stored)).kinds());
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        new SnapshotEnd(machine.snapshotKinds(), StoredLayouts.NONE).write(new DataOutputStream(written));
        assertThat(machine.kindOf(PeerId.of(3))).isEqualTo(kind);
        assertThat(written.toByteArray()).isEqualTo(stored);
    }
}
