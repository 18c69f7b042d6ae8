package io.zab.protocol.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.Zxid;
import io.zab.protocol.ChangeOutcome;
import io.zab.protocol.ChangeOutcome.Cause;
import io.zab.protocol.ChangeOutcome.Redirect;
import io.zab.protocol.PeerMembers;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NoteTest {
    private static SortedSet<PeerId> ids(int... ids) {
        return new TreeSet<>(IntStream.of(ids).mapToObj(PeerId::of).toList());
    }

    private static void assertBytes(Note note, String hex) throws IOException {
        byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
        assertThat(NoteCodec.encode(note)).isEqualTo(bytes);
        assertThat(NoteCodec.decode(bytes)).isEqualTo(note);
    }

    @Test
    void heapOfARelease018NodeHasItsLargerEntries() throws IOException {
        assertThat(NoteCodec.decode(HexFormat.of().parseHex("240000000008000000000000000420000040000000")))
                .isEqualTo(new Note.Heap(128 << 20, 66 << 20, 2, 120));
    }

    @Test
    void notesKeepTheirReleasedBytes() throws IOException {
        assertBytes(
                new Note.Change(7, VoterChange.create().add(4, 5).remove(1).settingsUpdated(), 9),
                "01 0000000000000007 000200040005 00010001 01 0000000000000009");
        assertBytes(
                new Note.Changed(7, new ChangeOutcome.Applied(new PeerMembers(ids(1, 2), ids(3), ids(65_000), 2))),
                "02 0000000000000007 000200010002 00010003 0001fde8 02");
        assertBytes(new Note.Changed(7, new ChangeOutcome.Unknown("no")), "04 0000000000000007 00026e6f");
        assertBytes(new Note.PayloadRequest(1 << 20), "10 00100000");
        assertBytes(
                new Note.PendingSteps(List.of(new UpgradeStep(256, 4, true, "no"))), "18 01 0100 00000004 01 00026e6f");
        assertBytes(new Note.Finish(), "19");
        assertBytes(new Note.LeaderLags(new Zxid(0x0102030405060708L)), "2a0102030405060708");
        assertBytes(new Note.FilesLost(true, false), "2201");
        assertBytes(new Note.FilesLost(false, true), "2202");
        assertBytes(new Note.Heap(128 << 20, 66 << 20, 2, 56), "24 0000000008000000 0000000004200000 40000000 0038");
        assertBytes(new Note.Volunteer(), "2b");
        assertBytes(new Note.KeepsUp(), "2e");
        assertBytes(new Note.Move(7, PeerId.of(3)), "2c 0000000000000007 0003");
        assertBytes(new Note.Moved(7, null), "2d 0000000000000007 00");
        assertBytes(new Note.Moved(7, "no"), "2d 0000000000000007 01 00026e6f");
        assertBytes(new Note.LeaderApplied(new Zxid(0x0102030405060708L)), "290102030405060708");
        assertBytes(new Note.ListEdit(true), "20 01");
        assertBytes(new Note.ListEdit(false), "20 00");
        assertBytes(new Note.Abilities(Note.Abilities.TIMED_PINGS), "2f 00000002");
        assertBytes(new Note.Abilities(Note.Abilities.COMMITTED_BATCHES), "2f 00000004");
        assertBytes(
                new Note.FailureQuestion(List.of(new Zxid(5), new Zxid(7))), "34 0000000000000005 0000000000000007");
        assertBytes(new Note.FailureAnswer(new Zxid(7), Note.FailureAnswer.Finding.REJECTED), "35 0000000000000007 00");
        assertBytes(new Note.FailureAnswer(new Zxid(7), Note.FailureAnswer.Finding.APPLIED), "35 0000000000000007 01");
        assertBytes(new Note.FailureAnswer(new Zxid(7), Note.FailureAnswer.Finding.UNKNOWN), "35 0000000000000007 02");
        assertBytes(new Note.OwnStanding(Standing.SERVING), "21 00");
        assertBytes(new Note.OwnStanding(Standing.UNCHECKED), "21 01");
        assertBytes(new Note.OwnStanding(Standing.DISPUTED), "21 02");
        assertBytes(new Note.OwnStanding(Standing.SUSPENDED), "21 03");
    }

    @Test
    void noteOfALaterVersionIsIgnoredAndATruncatedOneIsRejected() throws IOException {
        assertThat(Note.decode(new byte[] {99, 1})).isNull();
        for (byte kind : new byte[] {1, 2, 3, 4, 16, 36, 44, 45, 47, 48, 49, 50, 51, 52, 53}) {
            assertThatThrownBy(() -> Note.decode(new byte[] {kind, 1})).isInstanceOf(IOException.class);
        }
    }

    @ParameterizedTest
    @CsvSource({"REFUSED, 00", "EXPIRED, 01"})
    void causeOfRefusalFollowsTheReleasedFields(Cause cause, String code) throws IOException {
        assertBytes(
                new Note.Changed(7, new ChangeOutcome.NotApplied("no", Redirect.NONE, cause)),
                "03 0000000000000007 00026e6f 00" + code);
    }

    @ParameterizedTest
    @CsvSource({"NONE, 00", "LEADER, 01", "NEXT_LEADER, 02"})
    void redirectOfRefusalKeepsItsCode(Redirect redirect, String code) throws IOException {
        assertBytes(
                new Note.Changed(7, new ChangeOutcome.NotApplied("no", redirect)),
                "03 0000000000000007 00026e6f" + code + "00");
    }

    @Test
    void unknownCodesOfRefusalReadAsAPlainRefusal() throws IOException {
        assertThat(NoteCodec.decode(HexFormat.of().parseHex("03000000000000000700026e6f6363")))
                .isEqualTo(new Note.Changed(7, new ChangeOutcome.NotApplied("no", Redirect.NONE, Cause.REFUSED)));
    }
}
