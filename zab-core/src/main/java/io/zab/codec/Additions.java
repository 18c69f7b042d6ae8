package io.zab.codec;

import io.zab.Codec;
import io.zab.Since;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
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

    /** The length of the marker and the count. */
    static final int HEADER_START_BYTES = MARKER.length + Integer.BYTES;

    private Additions() {}

    static void startHeader(int count, ByteOutput out) throws IOException {
        out.write(MARKER);
        out.writeInt(count);
    }

    static boolean hasHeader(byte[] bytes) {
        return bytes.length >= MARKER.length && resemblesMarker(bytes, bytes.length);
    }

    /** Drops a header without entries, which only a release with additions writes. {@link EvolvingCodec} reads both forms. */
    static byte[] withoutEmptyHeader(byte[] bytes) {
        boolean empty = hasHeader(bytes)
                && bytes.length >= HEADER_START_BYTES
                && ByteBuffer.wrap(bytes).getInt(MARKER.length) == 0;
        return empty ? Arrays.copyOfRange(bytes, HEADER_START_BYTES, bytes.length) : bytes;
    }

    /** Returns the bytes that a value would have if none of its records had gained a component. */
    static byte[] withoutHeader(byte[] bytes) {
        ByteBuffer rest = ByteBuffer.wrap(bytes).position(MARKER.length);
        for (int left = rest.getInt(); left > 0; left--) {
            int length = rest.position(rest.position() + Integer.BYTES + 1).getInt();
            rest.position(rest.position() + length);
        }
        return Arrays.copyOfRange(bytes, rest.position(), bytes.length);
    }

    /** Whether the first {@code size} bytes agree with the marker, as far as both reach. */
    static boolean resemblesMarker(byte[] bytes, int size) {
        int length = Math.min(size, MARKER.length);
        return length == 0 || (bytes[0] == MARKER[0] && Arrays.equals(bytes, 0, length, MARKER, 0, length));
    }

    static <T> byte[] encode(Codec<T> layout, T value) throws IOException {
        return encode(layout, value, ByteOutput.UNLIMITED);
    }

    static <T> byte[] encode(Codec<T> layout, T value, int bytesMax) throws IOException {
        ByteOutput out = ByteOutput.borrow();
        out.bytesMax = bytesMax;
        byte[] bytes = new Collected().encode(layout, value, out);
        out.returnBuffer();
        return bytes;
    }

    /** @param strict whether an addition that the layout lacks is an error */
    static <T> T decode(Codec<T> layout, byte[] bytes, boolean strict) throws IOException {
        if (!hasHeader(bytes)) {
            return ByteInput.decode(layout, bytes);
        }
        ByteInput in = new ByteInput(bytes);
        in.readFully(new byte[MARKER.length]);
        T value = new Stored(strict).read(layout, in);
        requireEnd(in.available(), bytes.length);
        return value;
    }

    /** Like {@link #decode}, for a value that is longer than the marker. It frees the bytes as it reads them. */
    private static <T> T drain(Codec<T> layout, QueuedAdditions bytes, boolean strict) throws IOException {
        int length = bytes.available();
        byte[] start = bytes.readNBytes(MARKER.length);
        DataInput rest = new DataInputStream(bytes);
        if (hasHeader(start)) {
            T value = new Stored(strict).read(layout, new ByteInput(start, 0, rest));
            requireEnd(bytes.available(), length);
            return value;
        }
        ByteInput in = new ByteInput(start, start.length, rest);
        T value = layout.read(in);
        ByteInput.requireEnd(in.available() + bytes.available(), length);
        return value;
    }

    private static void requireEnd(int unread, int length) throws IOException {
        if (unread > 0) {
            throw new IOException(unread + " of " + length + " bytes were left over after decoding");
        }
    }

    /** A stream cannot be rewound, so this reads only up to the first byte that differs from the marker. */
    static <T> T read(Codec<T> layout, DataInput in, boolean strict) throws IOException {
        byte[] seen = new byte[MARKER.length];
        for (int at = 0; at < MARKER.length; at++) {
            seen[at] = in.readByte();
            if (seen[at] != MARKER[at]) {
                ByteInput replay = new ByteInput(seen, at + 1, in);
                T value = layout.read(replay);
                if (replay.available() > 0) {
                    throw new IOException("the stored value is too short to tell whether it has added components."
                            + " Read it with decode instead");
                }
                return value;
            }
        }
        return new Stored(strict).read(layout, new ByteInput(seen, 0, in));
    }

    /** The additions of one value that is being written. A record adds its own before it writes any other component. */
    abstract static class Receiver {
        private int records;

        final int records() {
            return records;
        }

        final void countRecords(int written) {
            records += written;
        }

        final void startEntry(int position, ByteOutput header) throws IOException {
            header.writeInt(records - 1);
            header.writeByte(position);
        }

        /** Adds a component of the record that was counted last. */
        abstract <T> void add(int position, Codec<T> codec, T value) throws IOException;
    }

    /** Encodes a value into an array, in one pass. {@link StreamedValue} writes the same bytes to a stream. */
    static final class Collected extends Receiver {
        private @Nullable ByteOutput entries;
        private @Nullable ByteOutput scratch;
        private int count;
        private int bytesMax;

        /**
         * Omits the header if it has no entries, unless a reader could mistake the value for its start.
         *
         * @param out an empty buffer, which is empty again afterwards
         */
        <T> byte[] encode(Codec<T> layout, T value, ByteOutput out) throws IOException {
            out.additions = this;
            bytesMax = out.bytesMax;
            layout.write(value, out);
            byte[] plain = out.finish();
            if (count == 0 && !resemblesMarker(plain, plain.length)) {
                return plain;
            }
            byte[] added = entries == null ? new byte[0] : entries.finish();
            startHeader(count, out);
            out.write(added);
            out.write(plain);
            return out.finish();
        }

        @Override
        <T> void add(int position, Codec<T> codec, T value) throws IOException {
            if (entries == null || scratch == null) {
                entries = new ByteOutput(64);
                entries.bytesMax = bytesMax;
                scratch = ByteOutput.forPartOf(entries, 64);
            }
            startEntry(position, entries);
            ValueCodecs.BYTES.write(new Collected().encode(codec, value, scratch), entries);
            count++;
        }
    }

    /** The additions of one value that is being read. A record takes its own before it reads any other component. */
    static final class Stored {
        /** A map is quickest for a command, but takes about 80 bytes for each entry. */
        private static final int MAPPED_ENTRIES = 1024;

        /** A longer entry is freed piece by piece while it is decoded. */
        private static final int ARRAY_BYTES = 256 << 10;

        private final Map<Long, byte[]> entries = new HashMap<>();

        /** The entries beyond those limits. Of two entries with one key, the later one is valid and is in the map. */
        private @Nullable QueuedAdditions queued;

        private final boolean strict;
        private int records;

        private Stored(boolean strict) {
            this.strict = strict;
        }

        private <T> T read(Codec<T> layout, ByteInput in) throws IOException {
            for (int left = ValueCodecs.readLength(in); left > 0; left--) {
                store(key(in.readInt(), in.readUnsignedByte()), ValueCodecs.readLength(in), in);
            }
            in.additions = this;
            T value = layout.read(in);
            if (!entries.isEmpty() || (queued != null && queued.hasUnused())) {
                if (strict) {
                    throw new IOException("the value has a component that this node's record lacks. Upgrade this node");
                }
                CodecWatch.beforeAddition(Integer.MAX_VALUE); // Its version is unknown.
            }
            return value;
        }

        private void store(long key, int length, ByteInput in) throws IOException {
            if (queued == null && (entries.size() >= MAPPED_ENTRIES || length > ARRAY_BYTES)) {
                queued = new QueuedAdditions();
            }
            if (queued != null && queued.tryAppend(key, length, in)) {
                entries.remove(key);
            } else {
                entries.put(key, ValueCodecs.readBytes(in, length));
            }
        }

        void countRecord() {
            records++;
        }

        /** Returns a component of the record that was counted last, or null if the header lacks it. */
        <T> @Nullable T take(int position, int since, Codec<T> codec) throws IOException {
            long key = key(records - 1, position);
            byte[] bytes = entries.remove(key);
            boolean inQueue = queued != null && queued.advanceTo(key);
            if (inQueue || bytes != null) {
                CodecWatch.beforeAddition(since);
            }
            if (queued != null && inQueue && bytes == null) {
                if (queued.available() > ARRAY_BYTES) {
                    return drain(codec, queued, strict);
                }
                bytes = new byte[queued.available()];
                queued.readNBytes(bytes, 0, bytes.length);
            }
            return bytes == null ? null : decode(codec, bytes, strict);
        }

        /** Keys ascend in the order in which components are written and read. */
        private static long key(int record, int position) {
            return (long) record << 8 | position;
        }
    }
}
