package io.zab.benchmarks.voter;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Counts its commands. Its snapshots can be padded, to stand for a large state that costs no heap. */
public final class PayloadCounter implements TypedStateMachine<byte[], Long> {
    private static final int BLOCK_BYTES = 64 << 10;

    private long count;
    private long paddingBytes;

    private PayloadCounter() {}

    public static Mount<byte[], Long, PayloadCounter> mount() {
        return Mount.of(1, "payloads", 1, Codec.bytes(), new PayloadCounter());
    }

    /** Returns the command that sets the size of later snapshots. No other command may have four bytes. */
    public static byte[] resize(int mebibytes) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(mebibytes).array();
    }

    long count() {
        return count;
    }

    @Override
    public Long apply(byte[] command, Transaction transaction) {
        if (command.length == Integer.BYTES) {
            paddingBytes = (long) ByteBuffer.wrap(command).getInt() << 20;
        }
        return ++count;
    }

    @Override
    public Snapshot snapshot() {
        long captured = count;
        long padding = paddingBytes;
        return out -> {
            out.writeLong(captured);
            out.writeLong(padding);
            byte[] block = new byte[BLOCK_BYTES];
            for (long written = 0; written < padding; written += block.length) {
                out.write(block);
            }
        };
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        count = in.readLong();
        paddingBytes = in.readLong();
        in.skipNBytes(paddingBytes);
    }
}
