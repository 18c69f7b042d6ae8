package io.zab.runtime.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.protocol.control.Note;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class StateTransferTest {
    private static final PeerId OTHER = PeerId.of(2);

    private final List<String> sent = new ArrayList<>();
    private final StateTransfer transfer =
            new StateTransfer((to, note) -> sent.add(HexFormat.of().formatHex(note.encode())));

    private void receive(String hex) throws IOException {
        transfer.onNote(OTHER, (Note.Transfer) Note.decode(HexFormat.of().parseHex(hex)));
    }

    @Test
    void transferKeepsItsReleasedBytes() throws IOException {
        List<String> pulls = List.of("30000000040000000200000000", "30000000040000000200000001");
        List<String> replies =
                List.of("3100000004000000020000000007", "32000000040000000200000001", "330000000400000002000000026e6f");
        for (String note : pulls) {
            receive(note);
        }
        StateTransfer.Channel sender = transfer.new Channel(OTHER, Zxid.of(1, 2), () -> {});
        sender.write(7);
        sender.finish();
        sender.abort("no");
        assertThat(sent).isEqualTo(replies);

        sent.clear();
        for (String note : replies) {
            receive(note);
        }
        StateTransfer.Channel receiver = transfer.new Channel(OTHER, Zxid.of(1, 2), () -> {});
        assertThat(receiver.next()).containsExactly(7);
        assertThat(receiver.next()).isNull();
        assertThat(sent).isEqualTo(pulls);
        assertThatThrownBy(receiver::next).hasMessageEndingWith("sent no state: no");
    }
}
