package io.zab.zookeeper.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.PeerId;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.collect.PersistentMap;
import io.zab.zookeeper.internal.tree.Tree;
import io.zab.zookeeper.internal.wire.JuteWriter;
import io.zab.zookeeper.internal.wire.MalformedException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * The log and snapshots of the mount's first version keep their meaning. The fixture must never be regenerated: a change
 * that fails this test needs a new mount version.
 *
 * <p>The fixture is a count and that many {@link Stored} records. They hold every command and every write, both
 * succeeding and failing, and malformed records.
 */
class StoredFormatTest {
    private static final List<Stored> LOG = new ArrayList<>();

    /** A record, and the reply, the tree's charge and the snapshot after it. */
    private static final class Stored {
        final Transaction transaction;
        final byte[] record;
        final byte[] reply;
        final long treeBytes;
        final byte[] snapshot;

        Stored(DataInputStream in) throws IOException {
            Zxid zxid = Zxid.of(in.readLong(), in.readLong());
            PeerId proposer = PeerId.of(in.readByte());
            Instant time = Instant.ofEpochMilli(in.readLong());
            record = Codec.bytes().read(in);
            transaction = new Transaction(zxid, proposer, time, ByteBuffer.wrap(record));
            reply = Codec.bytes().read(in);
            treeBytes = in.readLong();
            snapshot = Codec.bytes().read(in);
        }
    }

    @BeforeAll
    static void readFixture() throws IOException {
        try (DataInputStream in = new DataInputStream(
                new GZIPInputStream(StoredFormatTest.class.getResourceAsStream("/mount-version-1.gz")))) {
            for (int count = in.readInt(); count > 0; count--) {
                LOG.add(new Stored(in));
            }
        }
    }

    @Test
    void storedLogReplaysToItsStoredRepliesAndSnapshots() throws IOException {
        ZkStateMachine machine = new ZkStateMachine();
        for (Stored stored : LOG) {
            assertApplies(machine, stored);
        }
    }

    @Test
    void everyStoredSnapshotRestoresTheReplayedStateAndContinuesTheLog() throws IOException {
        ZkStateMachine replayed = new ZkStateMachine();
        ZkStateMachine restored = new ZkStateMachine();
        for (Stored stored : LOG) {
            replayed.apply(stored.record, stored.transaction);
            assertApplies(restored, stored);

            restored = new ZkStateMachine();
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(stored.snapshot));
            restored.restore(in);

            assertThat(in.available()).isZero();
            assertThat(snapshot(restored.state())).isEqualTo(stored.snapshot);
            assertThat(derived(restored.state().tree()))
                    .as("after %s", stored.transaction.zxid())
                    .isEqualTo(derived(replayed.state().tree()));
        }
    }

    @Test
    void storedLogHasEveryCommandInTheEncodingOfThisVersion() {
        Set<String> types = new HashSet<>();
        for (Stored stored : LOG) {
            try {
                Command command = CommandFormat.decode(stored.record);
                types.add(command.getClass().getSimpleName());
                if (!(command instanceof Command.Write)) {
                    assertThat(CommandFormat.encode(command)).isEqualTo(stored.record);
                }
            } catch (MalformedException e) {
                types.add("malformed");
            }
        }

        assertThat(types)
                .containsExactlyInAnyOrder(
                        "Write",
                        "Close",
                        "Open",
                        "Attach",
                        "Expire",
                        "Suspect",
                        "Resume",
                        "Reap",
                        "Import",
                        "malformed");
    }

    private static void assertApplies(ZkStateMachine machine, Stored stored) throws IOException {
        AppliedCommand applied = machine.apply(stored.record, stored.transaction);
        JuteWriter reply = new JuteWriter().writeInt(applied.reply().error().code());
        applied.reply().body().writeTo(reply);

        Zxid zxid = stored.transaction.zxid();
        assertThat(reply.finish()).as("reply to %s", zxid).isEqualTo(stored.reply);
        assertThat(applied.state().tree().index().bytes())
                .as("charge after %s", zxid)
                .isEqualTo(stored.treeBytes);
        assertThat(snapshot(applied.state())).as("snapshot after %s", zxid).isEqualTo(stored.snapshot);
    }

    private static byte[] snapshot(State state) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        state.writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    /** Returns what a snapshot does not store. */
    private static List<Object> derived(Tree tree) {
        List<Object> facts = new ArrayList<>(List.of(
                tree.size(),
                tree.index().bytes(),
                tree.index().ephemeralCount(),
                keys(tree.index().expiring())));
        tree.index().ephemerals().forEach(session -> facts.add(session.key() + " owns " + keys(session.value())));
        tree.root().children().forEach(child -> facts.add(child.value().descendants()));
        return facts;
    }

    private static List<String> keys(PersistentMap<String, Boolean> paths) {
        List<String> keys = new ArrayList<>();
        paths.forEach(entry -> keys.add(entry.key()));
        return keys;
    }
}
