package io.zab.runtime.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.MountListener;
import io.zab.PeerId;
import io.zab.Since;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.control.Note;
import io.zab.protocol.control.Standing;
import io.zab.runtime.mount.MountSpec;
import io.zab.runtime.support.NodeLog;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Peer 1 of three has two mounts, and proposes a command of the second that the old release cannot read. */
class LayoutGuardTest {
    record Old(long amount) {}

    record Longer(long amount, long fee) {}

    record Taxed(long amount, @Since(2) long tax) {}

    record Discounted(long amount, @Since(3) long discount) {}

    private static final class Stateless implements TypedStateMachine<Object, Object> {
        @Override
        public Object apply(Object command, Transaction transaction) {
            return command;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }

    private static final PeerId SELF = PeerId.of(1);
    private static final PeerId SECOND = PeerId.of(2);
    private static final PeerId THIRD = PeerId.of(3);
    private static final PeerMembers MEMBERS =
            new PeerMembers(new TreeSet<>(List.of(SELF, SECOND, THIRD)), new TreeSet<>(), new TreeSet<>(), 1);
    private static final Note STANDING = new Note.OwnStanding(Standing.SERVING);

    private final LayoutGuard guard = guardOf(Longer.class);
    private final ByteBuffer command;

    LayoutGuardTest() throws IOException {
        command = ByteBuffer.wrap(Codec.records(Longer.class).encode(new Longer(1, 2)));
    }

    private static LayoutGuard guardOf(Class<?> release) {
        return new LayoutGuard(SELF, List.of(mount(1, release), mount(2, release)), new NodeLog("test", SELF));
    }

    private static MountSpec mount(int id, Class<?> release) {
        return new MountSpec(
                id, "m" + id, 1, Codec.records(release), new Stateless(), new MountListener() {}, false, _ -> {});
    }

    private static List<Note> notesOf(Class<?> release) {
        List<Note> notes = new ArrayList<>();
        guardOf(release).announce(notes::add);
        notes.add(STANDING);
        return notes;
    }

    private void connect(PeerId peer, long link, Class<?> release) {
        notesOf(release).forEach(note -> guard.onNote(peer, link, note));
    }

    @Test
    void commandIsUndecidedUntilAllLayoutsOfAVoterHaveArrived() {
        connect(SECOND, 1, Old.class);

        guard.onNote(THIRD, 2, notesOf(Old.class).get(0));

        assertThat(guard.isUndecided(2, command, MEMBERS)).isTrue();
    }

    @Test
    void commandStaysRefusedBetweenTheNotesOfAVoterThatReconnects() {
        connect(SECOND, 1, Old.class);
        connect(THIRD, 2, Old.class);

        for (Note note : notesOf(Old.class)) {
            guard.onNote(THIRD, 3, note);
            assertThat(guard.refusal(2, command, MEMBERS)).contains("peers [2, 3]");
        }
    }

    @Test
    void commandIsRefusedOnlyOnceTheVersionThatAQuorumWouldMisreadIsActive() throws IOException {
        LayoutGuard canary = guardOf(Taxed.class);
        for (PeerId peer : List.of(SECOND, THIRD)) {
            notesOf(Discounted.class).forEach(note -> canary.onNote(peer, 1, note));
        }
        ByteBuffer payment = ByteBuffer.wrap(Codec.records(Taxed.class).encode(new Taxed(1, 0)));

        canary.onActive(2, 1);
        assertThat(canary.refusal(2, payment, MEMBERS)).isNull();

        canary.onActive(2, 2);
        assertThat(canary.refusal(2, payment, MEMBERS)).contains("would misread", "took the place");
    }

    @Test
    void layoutsAreForgottenIfAVoterReturnsWithEqualOnesOrWithNone() {
        connect(SECOND, 1, Old.class);
        connect(THIRD, 2, Old.class);

        connect(SECOND, 3, Longer.class);
        guard.onNote(THIRD, 4, STANDING);

        assertThat(guard.allAgree()).isTrue();
    }
}
