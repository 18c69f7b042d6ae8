package io.zab.runtime.mount;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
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
        assertBytes(Announcement.plain(MOUNT), "0007 00016d 00000002");
        assertBytes(Announcement.plain(MountTable.APPLICATION), "0000 0000 00000001");
        assertBytes(new Announcement(MOUNT, Announcement.Kind.REQUEST, List.of()), "0007 00016d 00000002 01 0000");
        assertBytes(
                new Announcement(MOUNT, Announcement.Kind.REPLY, List.of(PeerId.of(65_000))),
                "0007 00016d 00000002 02 0001 fde8");
        assertBytes(Announcement.plain(new MountVersion(MountVersion.ACTIVATION_MOUNT, "", 1)), "ffff 0000 00000001");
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
        assertBytes(Announcement.plain(kind.descriptor(MountVersion.ACTIVATION_MOUNT)), "ffff" + name + "00000001");

        UnnamedMachine machine = new UnnamedMachine(null, true, new SkippedState(() -> false, reason -> {}));
        byte[] stored = HexFormat.of().parseHex("000000010003" + name + "00000001");
        machine.restoreKinds(new ByteArrayInputStream(stored));
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        machine.snapshotKinds().writeTo(new DataOutputStream(written));
        assertThat(machine.kindOf(PeerId.of(3))).isEqualTo(kind);
        assertThat(written.toByteArray()).isEqualTo(stored);
    }
}
