package io.zab.runtime.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.protocol.control.Note;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StateTransferTest {
    private static final PeerId OTHER = PeerId.of(2);

    private final List<String> sent = new ArrayList<>();
    private final StateTransfer transfer =
            new StateTransfer((_, note) -> sent.add(HexFormat.of().formatHex(note.encode())));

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
        assertThat(sent)
                .as("with a window")
                .isEqualTo(pulls.stream().map(pull -> pull + "38").toList());
        assertThatThrownBy(receiver::next).hasMessageEndingWith("sent no state: no");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void senderRunsAheadOnlyIfTheReceiverStatesAWindow(boolean statesWindow) throws Exception {
        byte[] state = new byte[20 << 20];
        new Random(1).nextBytes(state);
        AtomicInteger lastRequested = new AtomicInteger();
        AtomicInteger leadMax = new AtomicInteger();
        CompletableFuture<Void> ranAhead = new CompletableFuture<>();
        StateTransfer[] ends = new StateTransfer[2];
        ends[0] = new StateTransfer((_, note) -> {
            if (leadMax.accumulateAndGet(note.index() - lastRequested.get(), Math::max) > 0) {
                ranAhead.complete(null);
            }
            ends[1].onNote(OTHER, note);
            return true;
        });
        ends[1] = new StateTransfer((_, note) -> {
            lastRequested.set(note.index());
            ends[0].onNote(
                    OTHER,
                    statesWindow
                            ? note
                            : new Note.Transfer(note.step(), note.position(), note.index(), ByteBuffer.allocate(0)));
            return true;
        });
        FutureTask<Void> sending = new FutureTask<>(() -> {
            StateTransfer.Channel sender = ends[0].new Channel(OTHER, Zxid.of(1, 2), () -> {});
            sender.write(state);
            sender.finish();
            return null;
        });
        new Thread(sending).start();
        StateTransfer.Channel receiver = ends[1].new Channel(OTHER, Zxid.of(1, 2), () -> {});
        ByteArrayOutputStream copy = new ByteArrayOutputStream();
        for (byte[] chunk = receiver.next(); chunk != null; chunk = receiver.next()) {
            copy.write(chunk);
            if (statesWindow && lastRequested.get() == 1) {
                ranAhead.get(1, TimeUnit.MINUTES); // A quick receiver could otherwise keep up with the sender.
            }
        }
        sending.get();
        assertThat(Arrays.equals(copy.toByteArray(), state)).isTrue();
        assertThat(leadMax.get()).isBetween(statesWindow ? 1 : 0, statesWindow ? StateTransfer.WINDOW_MAX : 0);
    }
}
