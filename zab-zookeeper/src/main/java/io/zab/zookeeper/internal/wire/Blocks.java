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
        private JuteReader block = new JuteReader(new byte[0]);

        public Reader(DataInputStream in) {
            this.in = in;
        }

        /** Returns the source of the next record. */
        public JuteReader next() throws IOException {
            if (block.remaining() == 0) {
                block = new JuteReader(readBlock(in));
            }
            return block;
        }
    }

    /** Reads one block. A corrupt length cannot make it allocate much more than the stream holds. */
    public static byte[] readBlock(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0) {
            throw new MalformedException("a block has length " + length);
        }
        byte[] block;
        int read;
        if (length <= 2 * BLOCK_BYTES) {
            block = new byte[length];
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
