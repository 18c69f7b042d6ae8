package io.zab.codec;

import io.zab.Codec;
import java.io.DataOutput;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Writes a value that may have {@link Additions} to a stream, with buffers of a bounded size.
 *
 * <p>The header precedes the body, but is known only after a pass over the whole value. That first pass keeps both
 * parts if they fit their buffers, and otherwise measures them. Each part that did not fit is written by a pass of its
 * own. An added component is a value with its own header, and is written in the same way.
 *
 * <p>The passes must agree. Once a value has differed between them, those of its class are encoded in memory, in one pass.
 *
 * <p>The bytes do not depend on the limit. Nothing is written of a value that cannot be encoded.
 */
final class StreamedValue<T> extends Additions.Receiver {
    /** A larger heap saves the further passes for larger values. A snapshot and a backup may each fill a few buffers. */
    static final int BUFFER_BYTES = (int) Math.min(Runtime.getRuntime().maxMemory() / 64, 256 << 20);

    private static final int FIRST_BYTES = 32;

    /** Whether a value of the class has differed between two passes. */
    private static final ClassValue<AtomicBoolean> CHANGING = new ClassValue<>() {
        @Override
        protected AtomicBoolean computeValue(Class<?> type) {
            return new AtomicBoolean();
        }
    };

    private static final class ChangedException extends IOException {
        private static final long serialVersionUID = 1;

        ChangedException(Class<?> type) {
            super("a " + type.getName()
                    + " changed while it was written. Retry, or write a copy or an immutable value");
        }
    }

    private final Codec<T> layout;
    private final T value;
    private final int limit;
    private final BoundedOutput body;
    private @Nullable BoundedOutput entries;
    private @Nullable BoundedOutput scratch;
    private int count;

    /** Combines the fingerprints of the added components that were only measured. */
    private long measuredComponents;

    /** The class of a set or map in the value that can be iterated only once, or null. */
    private @Nullable Class<?> exhausted;

    private StreamedValue(Codec<T> layout, T value, int limit, BoundedOutput body) {
        this.layout = layout;
        this.value = value;
        this.limit = limit;
        this.body = body;
    }

    /** @param limit the largest size of a buffer, at least {@link BoundedOutput#LEAST_LIMIT} */
    static <T> void write(Codec<T> layout, T value, DataOutput out, int limit) throws IOException {
        try {
            if (tryWrite(layout, value, out, limit)) {
                return;
            }
        } catch (ChangedException e) {
            markChanging(value.getClass());
            throw e; // The stream cannot be rewound.
        }
        markChanging(value.getClass());
        byte[] bytes = Additions.encode(layout, value);
        synchronized (lockOf(out)) {
            out.write(bytes);
        }
    }

    /** Returns the stream's own lock where it is known, which also holds back rows that are written without a codec. */
    private static Object lockOf(DataOutput out) {
        return out instanceof AsciiOutput snapshot ? snapshot.writeLock() : out;
    }

    private static void markChanging(Class<?> type) {
        if (!CHANGING.get(type).getAndSet(true)) {
            LoggerFactory.getLogger(Codec.class)
                    .warn(
                            "A large {} changed while it was written. From now on, such values are encoded in memory, which"
                                    + " takes several times their size. To avoid that, write a copy or an immutable value",
                            type.getName());
        }
    }

    /** Returns false, and writes nothing, if the value needs several passes but is known to change. */
    private static <T> boolean tryWrite(Codec<T> layout, T value, DataOutput out, int limit) throws IOException {
        BoundedOutput body = new BoundedOutput(ByteOutput.borrowBuffer(), limit);
        StreamedValue<T> first = new StreamedValue<>(layout, value, limit, body);
        try {
            first.traverse();
            if (!first.isWhole() && first.changes()) {
                return false;
            }
        } catch (ChangedException _) {
            first.requireRepeatable();
            return false;
        }
        // Several threads may write rows to one stream. A value that fits takes one call, which suffices even if each
        // thread wraps the stream. The lock keeps the calls of a larger value together.
        synchronized (lockOf(out)) {
            if (!first.hasHeader() && body.isWhole()) {
                body.copyTo(out);
            } else if (first.length() <= limit) {
                ByteOutput whole = new ByteOutput((int) first.length());
                first.writeTo(whole);
                out.write(whole.buffer);
            } else {
                BoundedOutput stream = new BoundedOutput(out);
                first.writeTo(stream);
                stream.flush();
            }
        }
        body.returnBuffer();
        return true;
    }

    private boolean isWhole() {
        return body.isWhole() && (entries == null || entries.isWhole());
    }

    /** Measures the value again. Without entries, all its bytes come from one pass, so a difference does no harm. */
    private boolean changes() throws IOException {
        if (CHANGING.get(value.getClass()).get()) {
            return true;
        }
        if (count == 0) {
            return false;
        }
        long expected = fingerprint();
        StreamedValue<T> again = new StreamedValue<>(layout, value, limit, new BoundedOutput(null));
        again.entries = new BoundedOutput(null);
        again.traverse();
        return again.fingerprint() != expected;
    }

    private long fingerprint() throws IOException {
        return 31 * (31 * (31 * measuredComponents + body.checksum()) + count) + length();
    }

    int limit() {
        return limit;
    }

    private void traverse() throws IOException {
        body.additions = this;
        layout.write(value, body);
        scratch = null;
        if (!isWhole()) {
            requireRepeatable();
        }
    }

    void onExhausted(Class<?> collection) {
        exhausted = collection;
    }

    private void requireRepeatable() throws IOException {
        if (exhausted != null) {
            throw new IOException("a set or map gives its entries only once (" + exhausted.getName()
                    + "), but the collections of a large value with @Since must be iterable repeatedly. Write a copy,"
                    + " or write the entries one at a time");
        }
    }

    @Override
    <C> void add(int position, Codec<C> codec, C component) throws IOException {
        count++;
        if (body.hasTarget()) {
            return; // The header is already written.
        }
        if (entries == null) {
            entries = new BoundedOutput(new byte[2 * FIRST_BYTES], limit);
        }
        if (scratch == null) {
            scratch = new BoundedOutput(new byte[FIRST_BYTES], limit);
        }
        scratch.reset();
        StreamedValue<C> added = new StreamedValue<>(codec, component, limit, scratch);
        try {
            added.traverse();
        } finally {
            exhausted = exhausted != null ? exhausted : added.exhausted;
        }
        long length = added.length();
        if (length > Integer.MAX_VALUE) {
            throw new IOException("a component with @Since takes " + length
                    + " bytes, but must stay below 2 GiB. Write its entries one at a time");
        }
        startEntry(position, entries);
        entries.writeInt((int) length);
        if (length > limit && !entries.hasTarget()) {
            entries.skip(length);
            measuredComponents = 31 * measuredComponents + added.fingerprint();
        } else {
            long end = entries.length() + length;
            added.writeTo(entries);
            requireUnchanged(entries.length() == end);
        }
    }

    private boolean hasHeader() {
        return count > 0 || body.resemblesMarker();
    }

    private long length() {
        return (hasHeader() ? Additions.HEADER_START_BYTES : 0)
                + (entries == null ? 0 : entries.length())
                + body.length();
    }

    private void writeTo(ByteOutput out) throws IOException {
        if (hasHeader()) {
            Additions.startHeader(count, out);
        }
        if (entries != null && !entries.isWhole()) {
            entries = null;
            repeat(new BoundedOutput(out), new BoundedOutput(null));
        } else if (entries != null) {
            entries.copyTo(out);
        }
        if (body.isWhole()) {
            body.copyTo(out);
        } else {
            repeat(null, new BoundedOutput(out));
        }
    }

    private void repeat(@Nullable BoundedOutput toEntries, BoundedOutput toBody) throws IOException {
        StreamedValue<T> again = new StreamedValue<>(layout, value, limit, toBody);
        again.entries = toEntries;
        long expected = body.checksum();
        again.traverse();
        (toEntries == null ? toBody : toEntries).flush();
        // Entries refer to records by number, so they fit only the body of their own pass.
        requireUnchanged(again.count == count
                && again.hasHeader() == hasHeader()
                && (count == 0 || toBody.checksum() == expected));
    }

    private void requireUnchanged(boolean unchanged) throws IOException {
        if (!unchanged) {
            throw new ChangedException(value.getClass());
        }
    }
}
