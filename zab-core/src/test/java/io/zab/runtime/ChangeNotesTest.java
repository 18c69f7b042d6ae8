package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.protocol.ChangeOutcome;
import io.zab.protocol.ChangeOutcome.Redirect;
import io.zab.protocol.PeerMembers;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChangeNotesTest {
    private static ChangeNotes.Reply refusal(String reason, Redirect redirect) {
        return new ChangeNotes.Reply(7, new ChangeOutcome.NotApplied(reason, redirect));
    }

    private static SortedSet<PeerId> ids(int... ids) {
        return new TreeSet<>(IntStream.of(ids).mapToObj(PeerId::of).toList());
    }

    private static void assertBytes(ChangeNotes.Note note, String hex) throws IOException {
        byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
        assertThat(ChangeNotes.encode(note)).isEqualTo(bytes);
        assertThat(ChangeNotes.decode(bytes)).isEqualTo(note);
    }

    @Test
    void notesKeepTheirReleasedBytes() throws IOException {
        assertBytes(
                new ChangeNotes.Request(
                        7, VoterChange.create().add(4, 5).remove(1).settingsUpdated(), 9),
                "01 0000000000000007 000200040005 00010001 01 0000000000000009");
        assertBytes(
                new ChangeNotes.Reply(7, new ChangeOutcome.Applied(new PeerMembers(ids(1, 2), ids(3), ids(65_000), 2))),
                "02 0000000000000007 000200010002 00010003 0001fde8 02");
        assertBytes(new ChangeNotes.Reply(7, new ChangeOutcome.Unknown("no")), "04 0000000000000007 00026e6f");
    }

    @ParameterizedTest
    @CsvSource({"NONE, 00", "LEADER, 01", "NEXT_LEADER, 02"})
    void codeOfRefusalFollowsTheFieldsThatOlderPeersRead(Redirect redirect, String code) throws IOException {
        byte[] bytes = HexFormat.of().parseHex("03000000000000000700026e6f" + code);

        assertThat(ChangeNotes.encode(refusal("no", redirect))).isEqualTo(bytes);
        assertThat(ChangeNotes.decode(bytes)).isEqualTo(refusal("no", redirect));
    }

    @ParameterizedTest
    @CsvSource({
        "peer 1 is not connected, NONE",
        "peer 1 is not the leader; send the request to peer 3, LEADER",
        "peer 3 stopped leading; repeat the request at the next leader, NEXT_LEADER"
    })
    void textOfRefusalDecidesOnlyIfItHasNoCode(String reason, Redirect redirect) throws IOException {
        byte[] bytes = ChangeNotes.encode(refusal(reason, Redirect.NONE));

        assertThat(ChangeNotes.decode(Arrays.copyOf(bytes, bytes.length - 1))).isEqualTo(refusal(reason, redirect));
        assertThat(ChangeNotes.decode(bytes)).isEqualTo(refusal(reason, Redirect.NONE));
        bytes[bytes.length - 1] = 99;
        assertThat(ChangeNotes.decode(bytes)).as("unknown code").isEqualTo(refusal(reason, Redirect.NONE));
    }
}
