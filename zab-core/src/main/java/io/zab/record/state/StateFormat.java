package io.zab.record.state;

import io.zab.collect.PersistentMap;
import io.zab.record.state.Turns.Loser;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/** The bytes of a {@link RecordState}, which docs/internals/formats.md describes. Equal states have equal bytes in every release. */
public final class StateFormat {
    private static final byte[] NO_BYTES = {};

    private StateFormat() {}

    /** The elements of all sets share one empty value. */
    static byte[] allocate(int length) {
        return length == 0 ? NO_BYTES : new byte[length];
    }

    public static void write(RecordState state, DataOutput out) throws IOException {
        out.writeLong(state.revision());
        out.writeInt(state.chains().size());
        for (PersistentMap.Node<Integer, Chain> chain : state.chains()) {
            out.writeInt(chain.key());
            out.writeLong(chain.value().lastId());
            writeLongs(chain.value().revisions(), out);
        }
        out.writeInt(state.turns().losers().size());
        for (Loser loser : state.turns().losers()) {
            out.writeInt(loser.node());
            out.writeInt(loser.losses());
            out.writeInt(loser.turnMillis());
            writeLongs(loser.reservation().marks(), out);
        }
        out.writeLong(state.turns().startMillis());
        out.writeInt(state.tables().size());
        for (Table table : state.tables()) {
            writeTable(table, out);
        }
    }

    private static void writeTable(Table table, DataOutput out) throws IOException {
        out.writeLong(table.revision());
        out.writeLong(table.foreignRevision());
        out.writeInt(table.entries().size());
        for (Tree.Node entry : table.entries()) {
            writeBytes(entry.key().bytes(), out);
            out.writeLong(entry.value().revision());
            writeBytes(entry.value().value(), out);
        }
    }

    private static void writeBytes(byte[] bytes, DataOutput out) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static void writeLongs(Collection<Long> numbers, DataOutput out) throws IOException {
        out.writeInt(numbers.size());
        for (long number : numbers) {
            out.writeLong(number);
        }
    }

    public static RecordState read(DataInput in) throws IOException {
        long revision = in.readLong();
        PersistentMap<Integer, Chain> chains = PersistentMap.empty();
        for (int left = in.readInt(); left > 0; left--) {
            chains = chains.put(in.readInt(), new Chain(in.readLong(), readLongs(in)));
        }
        List<Loser> losers = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            losers.add(
                    new Loser(in.readInt(), in.readInt(), in.readInt(), new Reservation(new TreeSet<>(readLongs(in)))));
        }
        Turns turns = new Turns(losers, in.readLong());
        List<Table> tables = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            tables.add(readTable(in));
        }
        return new RecordState(revision, tables, chains, turns);
    }

    private static Table readTable(DataInput in) throws IOException {
        long revision = in.readLong();
        long foreignRevision = in.readLong();
        Tree.Builder entries = new Tree.Builder();
        for (int left = in.readInt(); left > 0; left--) {
            entries.add(readBytes(in), in.readLong(), readBytes(in));
        }
        return new Table(entries.build(), revision, foreignRevision);
    }

    private static byte[] readBytes(DataInput in) throws IOException {
        byte[] bytes = allocate(in.readInt());
        in.readFully(bytes);
        return bytes;
    }

    private static List<Long> readLongs(DataInput in) throws IOException {
        List<Long> numbers = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            numbers.add(in.readLong());
        }
        return numbers;
    }
}
