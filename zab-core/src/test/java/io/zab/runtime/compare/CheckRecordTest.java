package io.zab.runtime.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.protocol.control.Announcement;
import io.zab.protocol.control.CheckRecord;
import io.zab.protocol.control.ComparisonKind;
import io.zab.protocol.control.MountVersion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class CheckRecordTest {
    private static void assertBytes(CheckRecord record, String hex) throws IOException {
        byte[] bytes = HexFormat.of().parseHex("ffffffff" + hex.replace(" ", ""));
        assertThat(record.encode()).isEqualTo(bytes);
        assertThat(Announcement.decode(ByteBuffer.wrap(bytes))).isEqualTo(record);
    }

    @Test
    void recordsKeepTheirReleasedBytes() throws IOException {
        Zxid at = Zxid.of(1, 2);
        assertBytes(new CheckRecord.Prepare(false), "01");
        assertBytes(new CheckRecord.Prepare(true), "01 01");
        assertBytes(new CheckRecord.Prepared(at, true), "02 0000000400000002 01");
        assertBytes(new CheckRecord.Prepared(at, true, true), "02 0000000400000002 01 01");
        assertBytes(new CheckRecord.Compare(at, ComparisonKind.FULL), "03 0000000400000002 01 00");
        assertBytes(new CheckRecord.Compare(at, ComparisonKind.START_FULL), "03 0000000400000002 01 00 01");
        assertBytes(new CheckRecord.Compare(at, ComparisonKind.SCAN), "03 0000000400000002 01 00 00 01");
        assertBytes(
                new CheckRecord.Digest(at, 1, "m", 2, 3, 4, 5, Zxid.of(1, 1), CheckRecord.Contents.UNSTATED),
                "04 0000000400000002 00000001 016d 00000002"
                        + " 0000000000000003 0000000000000004 0000000000000005 0000000400000001");
        String digest = "04 0000000400000002 00000001 00 00000002" + "00".repeat(24) + "0000000400000002";
        assertBytes(new CheckRecord.Digest(at, 1, "", 2, 0, 0, 0, at, CheckRecord.Contents.UNORDERED), digest + "00");
        assertBytes(new CheckRecord.Digest(at, 1, "", 2, 0, 0, 0, at, CheckRecord.Contents.ROWS), digest + "01");
        assertBytes(new CheckRecord.Reported(at, 2, true, false), "05 0000000400000002 00000002 01");
        assertBytes(new CheckRecord.Reported(at, 2, false, true), "05 0000000400000002 00000002 00 01");
        assertBytes(new CheckRecord.Repair(PeerId.of(1), PeerId.of(2), 3), "06 00000001 00000002 0000000000000003");
        assertBytes(new CheckRecord.Repaired(at, "no"), "07 0000000400000002 026e6f");
        assertBytes(new CheckRecord.TakeSnapshot(), "14");
    }

    @Test
    void recordsFitTheLowestLimitAndAreNoMountAnnouncements() {
        Zxid at = Zxid.of(1, 2);
        for (CheckRecord record : List.of(
                new CheckRecord.Prepare(false),
                new CheckRecord.TakeSnapshot(),
                new CheckRecord.Prepared(at, true),
                new CheckRecord.Compare(at, ComparisonKind.FORCED),
                new CheckRecord.Digest(at, 1, "m".repeat(64), 2, 3, 4, 5, Zxid.NONE, CheckRecord.Contents.UNSTATED),
                new CheckRecord.Reported(at, 2, true, false),
                new CheckRecord.Repair(PeerId.of(1), PeerId.of(2), 3),
                new CheckRecord.Repaired(at, "error"))) {
            ByteBuffer bytes = ByteBuffer.wrap(record.encode());
            assertThat(bytes.limit()).isLessThanOrEqualTo(128);
            assertThat(CheckRecord.decode(bytes)).isEqualTo(record);
            assertThatThrownBy(() -> MountVersion.decode(bytes)).isInstanceOf(IOException.class);
            assertThat(CheckRecord.decode(bytes.limit(bytes.limit() - 1))).isNull();
        }
    }

    @Test
    void digestWithTheTrailingZxidOfVersion016IsRead() {
        Zxid at = new Zxid(0x4_0000_0002L);
        var digest = new CheckRecord.Digest(at, 1, "m", 0, 1, 7, 8, at, CheckRecord.Contents.UNORDERED);
        byte[] bytes = digest.encode();
        ByteBuffer longer = ByteBuffer.allocate(bytes.length + Long.BYTES)
                .put(bytes)
                .putLong(-1L >>> 1)
                .flip();

        assertThat(CheckRecord.decode(longer)).isEqualTo(digest);
    }

    @Test
    void hashIsCrc32cFollowedByCrc32() throws IOException {
        assertThat(StateHash.of(out -> out.writeBytes("123456789"), () -> {})).isEqualTo(0xE3069283_CBF43926L);
    }
}
