package io.zab;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stores the components that records have {@linkplain Since gained}.
 *
 * <p>The original layout has no lengths or names, so nothing can be added inside it. The additions go into a header
 * instead, each with its record's number in the order of writing. That number is the same for old and new code.
 */
final class Additions {
    /** Random, except that the first byte starts no length. */
    private static final byte[] MARKER = HexFormat.of().parseHex("f57a61629c41d3e86b07be52c4198fad");

    private Additions() {}

    static boolean hasHeader(byte[] bytes) {
        return bytes.length >= MARKER.length && resemblesMarker(bytes);
    }

    private static boolean resemblesMarker(byte[] bytes) {
        int length = Math.min(bytes.length, MARKER.length);
        return Arrays.equals(bytes, 0, length, MARKER, 0, length);
    }

    /** Omits the header if it has no entries, unless a reader could mistake the value for its start. */
    static <T> byte[] encode(Codec<T> layout, T value) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream(64);
        Output out = new Output(body);
        layout.write(value, out);
        byte[] plain = body.toByteArray();
        if (out.count == 0 && !resemblesMarker(plain)) {
            return plain;
        }
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.write(MARKER);
        new DataOutputStream(all).writeInt(out.count);
        out.entries.writeTo(all);
        all.write(plain);
        return all.toByteArray();
    }

    /** @param strict whether an addition that the layout lacks is an error */
    static <T> T decode(Codec<T> layout, byte[] bytes, boolean strict) throws IOException {
        if (!hasHeader(bytes)) {
            return layout.decode(bytes);
        }
        ByteArrayInputStream in = new ByteArrayInputStream(bytes, MARKER.length, bytes.length - MARKER.length);
        T value = new Input(in, strict).readAll(layout);
        if (in.available() > 0) {
            throw new IOException(in.available() + " of " + bytes.length + " bytes were left over after decoding");
        }
        return value;
    }

    /** A stream cannot be rewound, so this reads only up to the first byte that differs from the marker. */
    static <T> T read(Codec<T> layout, DataInput in, boolean strict) throws IOException {
        byte[] seen = new byte[MARKER.length];
        for (int at = 0; at < MARKER.length; at++) {
            seen[at] = in.readByte();
            if (seen[at] != MARKER[at]) {
                Replay replay = new Replay(Arrays.copyOf(seen, at + 1), in);
                T value = layout.read(new DataInputStream(replay));
                if (replay.seen.available() > 0) {
                    throw new IOException("the stored value is too short to tell whether it has added components."
                            + " Read it with decode instead");
                }
                return value;
            }
        }
        return new Input(new Replay(new byte[0], in), strict).readAll(layout);
    }

    /** Receives the original layout, and collects the additions beside it. */
    static final class Output extends DataOutputStream {
        private final ByteArrayOutputStream entries = new ByteArrayOutputStream();
        private int count;
        private int records;

        private Output(ByteArrayOutputStream body) {
            super(body);
        }

        int nextRecord() {
            return records++;
        }

        <T> void add(int record, int position, Codec<T> codec, T value) throws IOException {
            DataOutputStream entry = new DataOutputStream(entries);
            entry.writeInt(record);
            entry.writeByte(position);
            ValueCodecs.BYTES.write(encode(codec, value), entry);
            count++;
        }
    }

    /** Supplies the original layout, and the additions that preceded it. */
    static final class Input extends DataInputStream {
        private final Map<Long, byte[]> entries = new HashMap<>();
        private final boolean strict;
        private int records;

        private Input(InputStream in, boolean strict) {
            super(in);
            this.strict = strict;
        }

        private <T> T readAll(Codec<T> layout) throws IOException {
            for (int left = ValueCodecs.readLength(this); left > 0; left--) {
                entries.put(key(readInt(), readUnsignedByte()), ValueCodecs.BYTES.read(this));
            }
            T value = layout.read(this);
            if (strict && !entries.isEmpty()) {
                throw new IOException("the value has a component that this node's record lacks. Upgrade this node");
            }
            return value;
        }

        int nextRecord() {
            return records++;
        }

        <T> @Nullable T take(int record, int position, Codec<T> codec) throws IOException {
            byte[] bytes = entries.remove(key(record, position));
            return bytes == null ? null : decode(codec, bytes, strict);
        }

        private static long key(int record, int position) {
            return (long) record << 8 | position;
        }
    }

    /** Returns the bytes that were already read, and then exactly as many further bytes as are asked for. */
    private static final class Replay extends InputStream {
        private final ByteArrayInputStream seen;
        private final DataInput rest;

        Replay(byte[] seen, DataInput rest) {
            this.seen = new ByteArrayInputStream(seen);
            this.rest = rest;
        }

        @Override
        public int read() throws IOException {
            return seen.available() > 0 ? seen.read() : rest.readUnsignedByte();
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (seen.available() > 0) {
                return seen.read(into, offset, length);
            }
            rest.readFully(into, offset, length);
            return length;
        }
    }
}
