package io.zab.protocol.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerStatus;
import io.zab.runtime.mount.ServerStore;
import io.zab.runtime.mount.SkippedState;
import io.zab.runtime.mount.UnnamedMachine;
import java.io.DataInputStream;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** An observer's first write to two connected voters. */
class UnnamedWritesTest {
    private static final PeerId SELF = PeerId.of(9);
    private static final List<PeerId> VOTERS = List.of(PeerId.of(1), PeerId.of(2));
    private static final Zxid ZXID = Zxid.of(1, 1);
    private static final PeerStatus READY = new PeerStatus(
            Role.FOLLOWING,
            PeerId.of(1),
            1,
            true,
            1,
            ZXID,
            ZXID,
            ZXID,
            ZXID,
            true,
            false,
            true,
            null,
            0,
            0,
            VOTERS.stream()
                    .map(id -> new PeerStatus.Other(id, true, 0, null, true, true, 0))
                    .toList(),
            null,
            new PeerMembers(new TreeSet<>(VOTERS), new TreeSet<>(), new TreeSet<>(List.of(SELF)), 2));

    private static class Application implements StateMachine {
        @Override
        public byte[] apply(Transaction transaction) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }

    private static final class Store extends Application implements ServerStore {}

    private UnnamedMachine machine;

    private UnnamedWrites observer(StateMachine own) {
        machine = new UnnamedMachine(own, false, new SkippedState(() -> true, _ -> {}));
        return new UnnamedWrites(SELF, machine, false, true);
    }

    private void announce(int voter, MachineKind kind) {
        machine.onAnnouncement(PeerId.of(voter), new Announcement.OwnKind(kind));
    }

    @Test
    void writeIsRefusedOnlyForVotersThatAnnouncedAnotherKind() {
        UnnamedWrites writes = observer(new Store());
        assertThat(writes.refusal(READY)).isNull();

        announce(1, MachineKind.KV);
        announce(2, MachineKind.APP);

        assertThat(writes.refusal(READY)).contains("voters [2]");
    }

    @Test
    void writeWaitsAgainForAVoterThatHasRestarted() {
        UnnamedWrites writes = observer(new Application());
        announce(1, MachineKind.APP);
        writes.onWrite(READY);
        assertThat(writes.mustWait(READY, 0)).isTrue();
        writes.onAnnouncement(SELF, writes.poll(READY, 0), 0);
        announce(2, MachineKind.STAND_IN);
        writes.onWrite(READY);
        assertThat(writes.mustWait(READY, 0)).isFalse();

        machine.onRegistration(PeerId.of(2));

        writes.onWrite(READY);
        assertThat(writes.mustWait(READY, 10 * MountActivation.REPEAT_NANOS)).isTrue();
    }
}
