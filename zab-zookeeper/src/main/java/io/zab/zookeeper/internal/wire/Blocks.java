package io.zab.zookeeper.internal.wire;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;

/** A stream of Jute records in blocks. Each block is an int length and whole records. */
public final class Blocks {
    private static final int BLOCK_BYTES = 64 * 1024;

    private Blocks() {}

    /** Collects records and writes them in blocks. */
    public static final class Writer {
        private final DataOutputStream out;
        private final JuteWriter block = new JuteWriter(2 * BLOCK_BYTES);

        public Writer(DataOutputStream out) {
            this.out = out;
        }

        /** Returns the destination of the next record. */
        public JuteWriter next() throws IOException {
            if (block.size() >= BLOCK_BYTES) {
                flush();
            }
            return block;
        }

        public void flush() throws IOException {
            if (block.size() > 0) {
                out.writeInt(block.size());
                out.write(block.array(), 0, block.size());
                block.truncate(0);
            }
        }
    }

    /** Reads what a {@link Writer} wrote. */
    public static final class Reader {
        private final DataInputStream in;
        private final byte[] buffer = new byte[2 * BLOCK_BYTES];
        private JuteReader block = new JuteReader(new byte[0]);

        public Reader(DataInputStream in) {
            this.in = in;
        }

        /** Returns the source of the next record. It is valid until the next call. */
        public JuteReader next() throws IOException {
            if (block.remaining() == 0) {
                int length = in.readInt();
                block = new JuteReader(readBlock(in, length, buffer), 0, length);
            }
            return block;
        }
    }

    /** Reads one block. A corrupt length cannot make it allocate much more than the stream holds. */
    public static byte[] readBlock(DataInputStream in) throws IOException {
        return readBlock(in, in.readInt(), new byte[0]);
    }

    private static byte[] readBlock(DataInputStream in, int length, byte[] reusable) throws IOException {
        if (length < 0) {
            throw new MalformedException("a block has length " + length);
        }
        byte[] block;
        int read;
        if (length <= 2 * BLOCK_BYTES) {
            block = length <= reusable.length ? reusable : new byte[length];
            read = in.readNBytes(block, 0, length);
        } else {
            block = in.readNBytes(length);
            read = block.length;
        }
        if (read < length) {
            throw new EOFException("a block of " + length + " bytes ends after " + read);
        }
        return block;
    }
}
