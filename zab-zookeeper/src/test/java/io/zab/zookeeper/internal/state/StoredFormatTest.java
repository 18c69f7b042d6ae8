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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The log and snapshots of each version of the mount keep their meaning. A fixture must never be regenerated: a change
 * that fails this test needs a new mount version.
 *
 * <p>A fixture is a count and that many {@link Stored} records. The first holds every command and every write, both
 * succeeding and failing, and malformed records. The second upgrades a full tree, and then shares and frees ACLs.
 */
class StoredFormatTest {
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

    private static List<Stored> log(int version) throws IOException {
        List<Stored> log = new ArrayList<>();
        try (DataInputStream in = new DataInputStream(
                new GZIPInputStream(StoredFormatTest.class.getResourceAsStream("/mount-version-" + version + ".gz")))) {
            for (int count = in.readInt(); count > 0; count--) {
                log.add(new Stored(in));
            }
        }
        return log;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void storedLogReplaysToItsStoredRepliesAndSnapshots(int version) throws IOException {
        ZkStateMachine machine = new ZkStateMachine();
        for (Stored stored : log(version)) {
            assertApplies(machine, stored);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void everyStoredSnapshotRestoresTheReplayedStateAndContinuesTheLog(int version) throws IOException {
        ZkStateMachine replayed = new ZkStateMachine();
        ZkStateMachine restored = new ZkStateMachine();
        for (Stored stored : log(version)) {
            replayed.apply(ByteBuffer.wrap(stored.record), stored.transaction);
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
    void storedLogHasEveryCommandInTheEncodingOfThisVersion() throws IOException {
        List<Stored> all = log(1);
        all.addAll(log(2));
        Set<String> types = new HashSet<>();
        for (Stored stored : all) {
            try {
                Command command = CommandFormat.decode(ByteBuffer.wrap(stored.record));
                types.add(command.getClass().getSimpleName());
                if (!(command instanceof Command.Write)) {
                    assertThat(CommandFormat.encode(command)).isEqualTo(stored.record);
                }
            } catch (MalformedException _) {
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
                        "Upgrade",
                        "malformed");
    }

    private static void assertApplies(ZkStateMachine machine, Stored stored) throws IOException {
        AppliedCommand applied = machine.apply(ByteBuffer.wrap(stored.record), stored.transaction);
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
