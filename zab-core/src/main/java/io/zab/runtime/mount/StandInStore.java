package io.zab.runtime.mount;

import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.Zxid;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.TreeMap;

/**
 * Keeps the data of the server's key-value store on a voter that has no state machine. Servers of 0.3.0 wrote to such
 * voters, which could otherwise only stop or lose the keys. It also recognises the store's commands and snapshots.
 */
final class StandInStore implements StateMachine {
    /** The snapshot of a store that has never applied a command: the format, a zxid and the number of entries. */
    static final byte[] UNUSED = ByteBuffer.allocate(16).putInt(1).array();

    /** A command has an operation, a condition, the expected zxid and the key's length before the key. */
    private static final int KEY_OFFSET = 12;

    private record Entry(long zxid, ByteBuffer value) {}

    private final TreeMap<byte[], Entry> entries = new TreeMap<>(Arrays::compareUnsigned);
    private long zxid;

    static boolean isCommand(ByteBuffer payload) {
        if (payload.remaining() <= KEY_OFFSET) {
            return false;
        }
        ByteBuffer in = payload.slice();
        byte operation = in.get();
        byte condition = in.get();
        long expected = in.getLong();
        int keyBytes = in.getShort();
        return (condition == 'Z' ? expected > 0 : (condition == 'A' || condition == '-') && expected == 0)
                && keyBytes > 0
                && (operation == 'P' ? keyBytes <= in.remaining() : operation == 'D' && keyBytes == in.remaining());
    }

    /** Returns the number of keys in a snapshot of the store, or -1 if the stream holds something else. */
    static int countKeys(DataInputStream in) throws IOException {
        try {
            if (in.readInt() != 1) {
                return -1;
            }
            long last = in.readLong();
            int count = in.readInt();
            for (int i = 0; i < count; i++) {
                in.skipNBytes(in.readUnsignedShort());
                long changed = in.readLong();
                if (changed <= 0 || changed > last || new Zxid(changed).epoch() == 0) {
                    return -1;
                }
                in.skipNBytes(Integer.toUnsignedLong(in.readInt()));
            }
            return count >= 0 && in.read() < 0 ? count : -1;
        } catch (EOFException _) {
            return -1;
        }
    }

    @Override
    public byte[] apply(Transaction transaction) {
        ByteBuffer in = transaction.payload().slice();
        byte operation = in.get();
        byte condition = in.get();
        long expected = in.getLong();
        byte[] key = new byte[in.getShort()];
        byte[] value = new byte[in.get(key).remaining()];
        in.get(value);
        zxid = transaction.zxid().value();
        Entry present = entries.get(key);
        if (condition == '-' || expected == (present == null ? 0 : present.zxid())) {
            if (operation == 'P') {
                entries.put(key, new Entry(zxid, ByteBuffer.wrap(value)));
            } else {
                entries.remove(key);
            }
        }
        return new byte[0];
    }

    @Override
    @SuppressWarnings("ByteBufferBackingArray") // Each value wraps a whole array.
    public Snapshot snapshot() {
        long last = zxid;
        var view = new TreeMap<>(entries);
        return out -> {
            out.writeInt(1);
            out.writeLong(last);
            out.writeInt(view.size());
            for (var entry : view.entrySet()) {
                out.writeShort(entry.getKey().length);
                out.write(entry.getKey());
                out.writeLong(entry.getValue().zxid());
                out.writeInt(entry.getValue().value().remaining());
                out.write(entry.getValue().value().array());
            }
        };
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        in.skipNBytes(Integer.BYTES);
        zxid = in.readLong();
        entries.clear();
        for (int left = in.readInt(); left > 0; left--) {
            byte[] key = in.readNBytes(in.readUnsignedShort());
            entries.put(key, new Entry(in.readLong(), ByteBuffer.wrap(in.readNBytes(in.readInt()))));
        }
    }
}
