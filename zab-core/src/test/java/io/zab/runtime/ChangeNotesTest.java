package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.protocol.ChangeOutcome;
import io.zab.protocol.ChangeOutcome.Redirect;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChangeNotesTest {
    private static ChangeNotes.Reply refusal(String reason, Redirect redirect) {
        return new ChangeNotes.Reply(7, new ChangeOutcome.NotApplied(reason, redirect));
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
