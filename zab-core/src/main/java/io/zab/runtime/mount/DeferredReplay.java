package io.zab.runtime.mount;

import io.zab.PeerId;
import io.zab.StoredTransaction;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.message.Place;
import io.zab.protocol.control.MountVersion;
import io.zab.runtime.layout.LayoutFiles;
import io.zab.runtime.layout.MountLayouts;
import io.zab.runtime.layout.StoredLayouts;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;

/**
 * Snapshot format 4: an earlier snapshot, if any, the transactions that took effect after it, and their layouts. A salvage writes it
 * without the application's code, and each node that restores it applies the transactions.
 */
public final class DeferredReplay {
    public static final int SNAPSHOT_FORMAT = 4;
    static final int END = -1;

    private DeferredReplay() {}

    public static void writeNoBase(DataOutputStream out) throws IOException {
        out.writeInt(0);
    }

    /** Writes the earlier snapshot as the only section of format 2, with its format in place of the version. */
    public static void writeBase(DataOutputStream out, int format, InputStream state) throws IOException {
        writeBaseHead(out, format);
        SnapshotSection.Writer section = new SnapshotSection.Writer(out);
        state.transferTo(section);
        section.finish();
    }

    /** Begins {@link #writeBase}, for a caller that continues with {@link #writeBaseChunk}. */
    public static void writeBaseHead(DataOutputStream out, int format) throws IOException {
        out.writeInt(1);
        new MountVersion(0, "", format).write(out);
    }

    /** An empty chunk ends the earlier snapshot. */
    public static void writeBaseChunk(DataOutputStream out, byte[] chunk) throws IOException {
        out.writeInt(chunk.length);
        out.write(chunk);
    }

    public static void write(DataOutputStream out, StoredTransaction stored) throws IOException {
        byte[] payload = stored.payload();
        out.writeInt(stored.mount());
        out.writeLong(stored.transaction().zxid().value());
        out.writeInt(stored.transaction().proposer().value());
        out.writeLong(stored.transaction().leaderTime().toEpochMilli());
        out.writeInt(payload.length);
        out.write(payload);
    }

    public static void writeEnd(DataOutputStream out) throws IOException {
        out.writeInt(END);
    }

    /** Follows {@link #writeEnd}. */
    public static void writeLayouts(DataOutputStream out, LayoutFiles commands) throws IOException {
        commands.readAll().write(out);
    }

    /** Follows {@link #writeEnd}. It takes results of {@link MountLayouts#encodeActive}, oldest first, and keeps the last of equal layouts. */
    public static void writeLayouts(DataOutputStream out, List<byte[]> encoded) throws IOException {
        SequencedSet<StoredLayouts.Entry> all = new LinkedHashSet<>();
        for (byte[] each : encoded) {
            StoredLayouts.decode(each).entries().forEach(all::addLast);
        }
        new StoredLayouts(List.copyOf(all)).write(out);
    }

    /** Reads the layouts of the commands, in another pass. */
    private static StoredLayouts readLayouts(SnapshotSection.Source again) throws IOException {
        try (DataInputStream in = again.open()) {
            new SnapshotSection.Lengths(again).skipSections(in);
            while (in.readInt() != END) {
                readTransaction(in);
            }
            return StoredLayouts.read(in);
        }
    }

    static Transaction readTransaction(DataInputStream in) throws IOException {
        return new Transaction(
                new Zxid(in.readLong()),
                PeerId.of(in.readInt()),
                Instant.ofEpochMilli(in.readLong()),
                ByteBuffer.wrap(in.readNBytes(in.readInt())).asReadOnlyBuffer());
    }

    /** Like {@link MountTable#restore}, for state machines that are still empty. */
    static void restore(MountTable machines, DataInputStream in, SnapshotSection.Source again) throws IOException {
        if (in.readInt() > 0) {
            int format = MountVersion.read(in).version();
            SnapshotSection.Lengths lengths = new SnapshotSection.Lengths(again);
            SnapshotSection.Reader base = new SnapshotSection.Reader(in, lengths, 0);
            machines.restore(format, new DataInputStream(base), () -> lengths.open(0));
            base.skipRest();
        }
        StoredLayouts layouts = readLayouts(again);
        Map<Integer, Integer> checkedVersions = new HashMap<>();
        for (int mount = in.readInt(); mount != END; mount = in.readInt()) {
            Transaction transaction = readTransaction(in);
            MountSpec reader = machines.activeMount(mount);
            Integer version = machines.activeVersion(mount);
            if (reader != null && !version.equals(checkedVersions.put(mount, version))) {
                Optional<String> refusal = layouts.refusalOfCommands(reader, version);
                if (refusal.isPresent()) {
                    throw new IOException(refusal.get());
                }
            }
            try {
                machines.apply(mount, transaction);
                // One transaction of a database may not hold the whole log. A crash discards the folder anyway.
                machines.database().afterBatch(new Place(transaction.zxid(), 0));
            } catch (StateMachineFailure e) {
                throw e;
            } catch (RuntimeException e) {
                throw new StateMachineFailure(
                        machines.describe(mount) + " threw " + e + " while applying transaction " + transaction.zxid()
                                + " of a salvaged backup. "
                                + machines.advise(
                                        mount,
                                        e,
                                        "Fix the state machine and restart, or go back to the directory that was salvaged. "
                                                + StateMachineFailure.lastResort(transaction.zxid())),
                        e);
            }
        }
    }
}
