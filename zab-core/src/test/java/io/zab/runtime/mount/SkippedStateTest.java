package io.zab.runtime.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.protocol.control.Announcement;
import io.zab.protocol.control.MachineKind;
import io.zab.protocol.control.MountVersion;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class SkippedStateTest {
    private static MountTable table(StateMachine machine, boolean observer) {
        return new MountTable(
                List.of(), new UnnamedMachine(machine, !observer, new SkippedState(() -> observer, _ -> {})), _ -> {});
    }

    private static void restore(MountTable table, int format, Snapshot view) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        view.writeTo(new DataOutputStream(bytes));
        SnapshotSection.Source source = () -> new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()));
        table.restore(format, source.open(), source);
    }

    /** Returns a snapshot as 0.3.0 writes it. */
    private static Snapshot section(MountVersion descriptor, byte[] state) {
        return out -> {
            out.writeInt(1);
            descriptor.write(out);
            out.writeInt(state.length);
            out.write(state);
            out.writeInt(0);
        };
    }

    private static final class Value implements StateMachine {
        long value;

        @Override
        public byte[] apply(Transaction transaction) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            long view = value;
            return out -> out.writeLong(view);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            value = in.readLong();
        }
    }

    @Test
    void unusedStoreOfAnOldServerLeavesEveryNodeCompleteAndEmpty() throws IOException {
        Value own = new Value();
        for (MountTable table : List.of(table(null, false), table(null, true), table(own, true))) {
            restore(table, 2, section(MountVersion.APPLICATION, StandInStore.UNUSED));
            assertThat(table.skipped().isEmpty()).isTrue();
        }
        assertThat(own.value).isZero();
    }

    @Test
    void applicationSkipsTheKeysOfAnOldServer() throws IOException {
        long zxid = Zxid.of(1, 9).value();
        ByteBuffer store = ByteBuffer.allocate(31).putInt(1).putLong(zxid).putInt(1);
        store.putShort((short) 1).put((byte) 'k').putLong(zxid).putInt(0);
        Value own = new Value();
        MountTable observer = table(own, true);

        restore(observer, 2, section(MountVersion.APPLICATION, store.array()));

        assertThat(own.value).isZero();
        assertThat(observer.skipped().isEmpty()).isFalse();
    }

    @Test
    void snapshotOmitsAnUnusedStateMachineAlsoWhileAServerRestarts() {
        UnnamedMachine voter = new UnnamedMachine(new Value(), true, new SkippedState(() -> false, _ -> {}));
        PeerId server = PeerId.of(3);
        voter.onAnnouncement(server, new Announcement.OwnKind(MachineKind.KV));

        voter.onRegistration(server);
        assertThat(voter.hasSection()).isFalse();
        assertThat(voter.fitsFormat1()).isFalse();

        voter.onAnnouncement(server, new Announcement.OwnKind(MachineKind.APP));
        assertThat(voter.hasSection()).isTrue();
    }

    @Test
    void voterRefusesDataThatItCannotKeep() {
        assertThatThrownBy(() -> restore(table(null, false), 2, section(MountVersion.APPLICATION, new byte[16])))
                .hasMessageContaining("started without one");
    }

    @Test
    void incompleteSnapshotKeepsAnObserverIncompleteAndStopsAVoter() throws IOException {
        MountTable first = table(null, true);
        restore(first, 2, section(new MountVersion(1, "sum", 1), new byte[8]));
        MountTable restarted = table(null, true);

        restore(restarted, first.snapshotFormat(), first.snapshot(first.views().newGroup()));

        assertThat(restarted.skipped().describe()).contains("sum");
        assertThatThrownBy(() -> restore(
                        table(null, false),
                        first.snapshotFormat(),
                        first.snapshot(first.views().newGroup())))
                .hasMessageContaining("incomplete");
    }
}
