package io.zab.runtime.mount;

import io.zab.Snapshot;
import io.zab.protocol.control.MountVersion;
import io.zab.runtime.layout.SnapshotLayouts;
import io.zab.runtime.layout.StoredLayouts;
import io.zab.storage.BufferedOutput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The framing of one state machine's bytes within a snapshot of format 2: chunks with a 32-bit length, ended by a
 * length of 0. A state machine can neither read nor close beyond its own section.
 */
public final class SnapshotSection {
    private SnapshotSection() {}

    /** Returns a snapshot of format 2 that has the state of one mount. */
    public static Snapshot only(MountVersion mount, Snapshot state) {
        return out -> {
            SnapshotLayouts layouts = new SnapshotLayouts(mount.id());
            out.writeInt(1);
            mount.write(out);
            framed(layouts.watchView(state)).writeTo(out);
            new SnapshotEnd(List.of(), SnapshotLayouts.writtenBy(List.of(layouts))).write(out);
        };
    }

    static Snapshot framed(Snapshot state) {
        return out -> {
            Writer section = new Writer(out);
            state.writeTo(section);
            section.finish();
        };
    }

    /** Writes one section. {@link #finish} ends it; {@code close} only flushes. */
    static final class Writer extends BufferedOutput {
        private final DataOutputStream snapshot;

        Writer(DataOutputStream snapshot) {
            super(new Chunks(snapshot));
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

        /** A slow view that flushes learns here that it is cancelled. */
        @Override
        public void flush() throws IOException {
            snapshot.flush();
        }
    }

    /** Opens another stream on the snapshot that is being restored. */
    public interface Source {
        DataInputStream open() throws IOException;
    }

    /**
     * The lengths of a snapshot's sections. The format does not store them, so they are measured in a second pass over
     * the snapshot, and only if a state machine calls {@code available()} or reads with a record codec.
     */
    static final class Lengths {
        private final Source source;
        private @Nullable List<Long> measured;
        private @Nullable StoredLayouts layouts;

        Lengths(Source source) {
            this.source = source;
        }

        /** Opens a section in another pass over the snapshot. */
        DataInputStream open(int section) throws IOException {
            DataInputStream whole = source.open();
            try {
                whole.skipNBytes(Integer.BYTES);
                for (int i = 0; i < section; i++) {
                    MountVersion.read(whole);
                    new Reader(whole, this, i).skipRest();
                }
                MountVersion.read(whole);
            } catch (IOException e) {
                whole.close();
                throw e;
            }
            return new DataInputStream(new Reader(whole, this, section)) {
                @Override
                public void close() throws IOException {
                    whole.close();
                }
            };
        }

        long of(int section) throws IOException {
            if (measured == null) {
                try (DataInputStream in = source.open()) {
                    return skipSections(in).get(section);
                }
            }
            return measured.get(section);
        }

        /** Reads the layouts that follow the sections, in another pass. */
        StoredLayouts layouts() throws IOException {
            if (layouts == null) {
                try (DataInputStream in = source.open()) {
                    skipSections(in);
                    layouts = SnapshotEnd.read(in).layouts();
                }
            }
            return layouts;
        }

        /** Reads a snapshot up to the end of its last section, and returns the lengths. */
        List<Long> skipSections(DataInputStream in) throws IOException {
            List<Long> lengths = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                MountVersion.read(in);
                lengths.add(new Reader(in, this, lengths.size()).skipRest());
            }
            measured = lengths;
            return lengths;
        }
    }

    /** Reads one section. {@link #available} is exact, and a read is short only at the end of the section. */
    static final class Reader extends InputStream {
        private final DataInputStream snapshot;
        private final Lengths lengths;
        private final int section;
        /** Holds bytes of the current chunk, so that a small read does not pass through the streams below. */
        private final byte[] buffer = new byte[4096];

        private int taken;
        private int buffered;
        private long position;
        private int leftInChunk;
        private boolean ended;

        Reader(DataInputStream snapshot, Lengths lengths, int section) {
            this.snapshot = snapshot;
            this.lengths = lengths;
            this.section = section;
        }

        @Override
        public int available() throws IOException {
            return hasMore() ? (int) Math.min(Integer.MAX_VALUE, lengths.of(section) - position) : 0;
        }

        boolean hasMore() throws IOException {
            if (taken < buffered) {
                return true;
            }
            if (leftInChunk == 0 && !ended) {
                leftInChunk = snapshot.readInt();
                ended = leftInChunk == 0;
                if (leftInChunk < 0) {
                    throw new IOException("a snapshot section has a chunk of length " + leftInChunk);
                }
            }
            return leftInChunk > 0;
        }

        @Override
        public int read() throws IOException {
            if (!hasMore()) {
                return -1;
            }
            if (taken == buffered) {
                fill();
            }
            position++;
            return buffer[taken++] & 0xFF;
        }

        private void fill() throws IOException {
            buffered = readChunk(buffer, 0, buffer.length);
            taken = 0;
        }

        private int readChunk(byte[] bytes, int offset, int length) throws IOException {
            int count = snapshot.read(bytes, offset, Math.min(length, leftInChunk));
            if (count < 0) {
                throw new EOFException("the snapshot ends within a section");
            }
            leftInChunk -= count;
            return count;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            Objects.checkFromIndexSize(offset, length, bytes.length);
            int done = 0;
            while (done < length && hasMore()) {
                int count;
                if (taken == buffered && length - done >= buffer.length) {
                    count = readChunk(bytes, offset + done, length - done);
                } else {
                    if (taken == buffered) {
                        fill();
                    }
                    count = Math.min(length - done, buffered - taken);
                    System.arraycopy(buffer, taken, bytes, offset + done, count);
                    taken += count;
                }
                position += count;
                done += count;
            }
            return done == 0 && length > 0 ? -1 : done;
        }

        /** Skips to the end of the section and returns the number of bytes skipped. */
        long skipRest() throws IOException {
            return transferTo(OutputStream.nullOutputStream());
        }
    }
}
