package io.zab.server.kv;

import io.zab.SizedState;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.runtime.mount.ServerStore;
import io.zab.runtime.request.Footprint;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The key-value store as a deterministic state machine. Only the node's apply thread changes it; any thread may call
 * {@link #state()}.
 */
public final class KvStore implements StateMachine, ServerStore, SizedState {
    private static final int FORMAT = 1;

    /** Stands for the state while a restore has dropped it. */
    private static final KvState DROPPED = KvState.EMPTY.at(Zxid.NONE);

    private volatile KvState state = KvState.EMPTY;

    /** Returns the current state. It waits while a large store is replaced by a snapshot. */
    public KvState state() {
        KvState current = state;
        if (!current.equals(DROPPED)) {
            return current;
        }
        synchronized (this) {
            if (state.equals(DROPPED)) {
                throw new IllegalStateException("This node could not restore the store. Use another node");
            }
            return state;
        }
    }

    @Override
    public Footprint footprintOf(byte[] command) {
        return KvCommand.isDelete(command) ? Footprint.DELETION : Footprint.GROWTH;
    }

    /** Returns the heap that the entries take at most. Any thread. */
    @Override
    public long stateBytes() {
        return state.bytes();
    }

    /** Returns the number of keys, without waiting for a restore. Any thread. */
    public long keyCount() {
        return state.entries();
    }

    @Override
    public byte[] apply(Transaction transaction) {
        Zxid now = transaction.zxid();
        KvCommand command = KvCommand.decode(transaction.payload());
        KvState before = state;
        KvEntry present = before.get(command.key());
        if (!command.condition().holds(present)) {
            return refuse(now, present);
        }
        state = switch (command) {
            case KvCommand.Put put -> before.with(now, new KvEntry(put.key(), now, put.value()));
            case KvCommand.Delete delete -> before.without(now, delete.key());
        };
        return done(present);
    }

    private byte[] refuse(Zxid now, @Nullable KvEntry present) {
        state = state.at(now);
        return new KvResult(false, present == null ? null : present.zxid()).encode();
    }

    private static byte[] done(@Nullable KvEntry present) {
        return new KvResult(true, present == null ? null : present.zxid()).encode();
    }

    /** Takes constant time: the state is immutable, so later transactions do not affect the snapshot. */
    @Override
    public Snapshot snapshot() {
        KvState view = state;
        return out -> {
            out.writeInt(FORMAT);
            out.writeLong(view.zxid().value());
            out.writeInt(view.entries());
            try {
                view.forEach(entry -> {
                    try {
                        byte[] key = entry.key().getBytes(StandardCharsets.UTF_8);
                        out.writeShort(key.length);
                        out.write(key);
                        out.writeLong(entry.zxid().value());
                        out.writeInt(entry.value().length);
                        out.write(entry.value());
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        };
    }

    @Override
    public synchronized void restore(DataInputStream in) throws IOException {
        int format = in.readInt();
        if (format != FORMAT) {
            throw new IOException(
                    "The snapshot has format " + format + " of the key-value store; this program reads " + FORMAT);
        }
        Zxid zxid = new Zxid(in.readLong());
        int entries = in.readInt();
        if (stateBytes() > Runtime.getRuntime().maxMemory() / 8) {
            state = DROPPED; // The heap may not hold both states.
        }
        KvState restored = KvState.EMPTY.at(zxid);
        for (int i = 0; i < entries; i++) {
            byte[] key = bytes(in, in.readUnsignedShort());
            Zxid changed = new Zxid(in.readLong());
            byte[] value = bytes(in, in.readInt());
            restored = restored.with(zxid, new KvEntry(new String(key, StandardCharsets.UTF_8), changed, value));
        }
        state = restored;
    }

    private static byte[] bytes(DataInputStream in, int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return bytes;
    }
}
