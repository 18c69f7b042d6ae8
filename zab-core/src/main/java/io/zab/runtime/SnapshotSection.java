package io.zab.runtime;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;

/**
 * The framing of one state machine's bytes within a snapshot of format 2: chunks with a 32-bit length, ended by a
 * length of 0. A state machine can neither read nor close beyond its own section.
 */
final class SnapshotSection {
    private SnapshotSection() {}

    /** Writes one section. {@link #finish} ends it; {@code close} only flushes. */
    static final class Writer extends DataOutputStream {
        private final DataOutputStream snapshot;

        Writer(DataOutputStream snapshot) {
            super(new BufferedOutputStream(new Chunks(snapshot), 1 << 16));
            this.snapshot = snapshot;
        }

        void finish() throws IOException {
            flush();
            snapshot.writeInt(0);
        }
    }

    private static final class Chunks extends OutputStream {
        private final DataOutputStream snapshot;

        Chunks(DataOutputStream snapshot) {
            this.snapshot = snapshot;
        }

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (length > 0) {
                snapshot.writeInt(length);
                snapshot.write(bytes, offset, length);
            }
        }
    }

    /** Reads one section. {@link #available} is 0 only at its end. */
    static final class Reader extends InputStream {
        private final DataInputStream snapshot;
        private int leftInChunk;
        private boolean ended;

        Reader(DataInputStream snapshot) {
            this.snapshot = snapshot;
        }

        @Override
        public int available() throws IOException {
            if (leftInChunk == 0 && !ended) {
                leftInChunk = snapshot.readInt();
                ended = leftInChunk == 0;
                if (leftInChunk < 0) {
                    throw new IOException("a snapshot section has a chunk of length " + leftInChunk);
                }
            }
            return leftInChunk;
        }

        @Override
        public int read() throws IOException {
            if (available() == 0) {
                return -1;
            }
            leftInChunk--;
            return snapshot.readUnsignedByte();
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            Objects.checkFromIndexSize(offset, length, bytes.length);
            if (length == 0) {
                return 0;
            }
            if (available() == 0) {
                return -1;
            }
            int count = snapshot.read(bytes, offset, Math.min(length, leftInChunk));
            if (count < 0) {
                throw new EOFException("the snapshot ends within a section");
            }
            leftInChunk -= count;
            return count;
        }

        /** Skips to the end of the section and returns the number of bytes skipped. */
        long skipRest() throws IOException {
            return transferTo(OutputStream.nullOutputStream());
        }
    }
}
