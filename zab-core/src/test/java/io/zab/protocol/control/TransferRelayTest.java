package io.zab.protocol.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.protocol.PeerStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TransferRelayTest {
    private static final PeerId LEADER = PeerId.of(1);
    private static final PeerId TARGET = PeerId.of(2);
    private static final long LATE = Duration.ofSeconds(3).toNanos();

    private final List<Note> notes = new ArrayList<>();
    private final List<String> answers = new ArrayList<>();
    private final List<Consumer<String>> running = new ArrayList<>();
    private final ControlEffects effects = new IgnoredEffects() {
        @Override
        public boolean send(PeerId to, long link, Note note) {
            return notes.add(note);
        }

        @Override
        public void decideTransfer(PeerId target, Consumer<String> answer) {
            running.add(answer);
        }
    };
    private final NoteLinks links = new NoteLinks(effects);
    private final TransferRelay relay = new TransferRelay(links, effects);

    private static PeerStatus following(PeerId leader) {
        return status(Role.FOLLOWING, leader);
    }

    private static PeerStatus status(Role role, PeerId leader) {
        Zxid none = Zxid.NONE;
        return new PeerStatus(
                role, leader, 1, true, 1, none, none, none, none, true, true, true, null, 0, 0, List.of(), null, null);
    }

    @BeforeEach
    void submit() {
        links.add(LEADER, 1, Set.of());
        relay.submit(following(LEADER), TARGET, 0, answers::add);
    }

    @Test
    void confirmedTransferSurvivesABrokenLinkAndCompletesWhenTheStatusShowsIt() {
        relay.onReply(LEADER, new Note.Moved(1, null));
        relay.onLinkDown(LEADER);
        relay.advance(following(LEADER), 0);
        assertThat(answers).isEmpty();
        relay.advance(following(TARGET), 0);
        assertThat(answers).singleElement().isNull();
    }

    @Test
    void leadersOwnTransferCompletesWhenItsStatusShowsTheNewLeader() {
        List<String> own = new ArrayList<>();
        relay.submit(status(Role.LEADING, LEADER), TARGET, 0, own::add);
        running.remove(0).accept(null);
        relay.advance(status(Role.LOOKING, null), 0);
        assertThat(own).isEmpty();
        relay.advance(following(TARGET), 0);
        assertThat(own).singleElement().isNull();
    }

    @Test
    void requestThatTheLeaderIgnoresFailsOnceAtItsDeadline() {
        relay.onReply(TARGET, new Note.Moved(1, null));
        relay.advance(following(LEADER), LATE - 1);
        assertThat(relay.isIdle()).isFalse();
        relay.advance(following(LEADER), LATE);
        relay.onReply(LEADER, new Note.Moved(1, "late"));
        assertThat(answers).singleElement().asString().contains("did not reply in time", "may still happen");
    }

    @Test
    void leaderLimitsThePendingRequestsOfOtherNodes() {
        for (int id = 1; id <= 65; id++) {
            relay.onRequest(TARGET, 1, new Note.Move(id, TARGET));
        }
        assertThat(notes).endsWith(new Note.Moved(65, "64 transfer requests are already pending"));
        running.remove(0).accept(null);
        relay.onRequest(TARGET, 1, new Note.Move(66, TARGET));
        assertThat(running).hasSize(64);
    }
}
