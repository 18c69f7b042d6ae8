package io.zab.record.state;

import io.zab.record.state.Step.Seen;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The bytes of a {@link Patch}, which docs/internals/formats.md describes. */
public final class PatchFormat {
    /** The size of a command without parts. */
    public static final int HEADER_BYTES = 24;

    /** The last byte is the format's version. The first tells a patch from the commands of most other codecs. */
    private static final short FORMAT_1 = (short) 0xD701;

    /** It adds ranges and renewals. A reader of format 1 ignores unknown flags, so new flags alone would be misapplied. */
    private static final short FORMAT_2 = (short) 0xD702;

    private static final int CHAINED = 1;
    private static final int RENEWS = 2;

    private static final int PART_BYTES = 6;
    private static final int SCANNED = 1;
    private static final int CLEARED = 2;
    private static final int HAS_RANGES = 4;
    private static final int HAS_DELETIONS = 8;

    private static final int HAS_HIGH = 1;
    private static final int SIZE_ONLY = 2;

    private static final int SEEN_MASK = 3;
    private static final int WRITES = 4;
    private static final int HAS_VALUE = 8;
    private static final List<Seen> SEEN = List.of(Seen.values());

    private PatchFormat() {}

    public static long sizeOf(List<Part> parts) {
        long bytes = 0;
        for (Part part : parts) {
            bytes += PART_BYTES;
            if (!part.ranges().isEmpty()) {
                bytes += Integer.BYTES;
                for (RangeRead range : part.ranges()) {
                    bytes += sizeOfRead(range.span());
                }
            }
            if (deletesRanges(part)) {
                bytes += Integer.BYTES;
                for (Span span : part.deletions()) {
                    bytes += sizeOf(span);
                }
            }
            for (Step step : part.steps()) {
                bytes += sizeOf(step);
            }
        }
        return bytes;
    }

    public static long sizeOf(Step step) {
        byte[] value = step.value();
        return 1L + Integer.BYTES + step.key().bytes().length + (value == null ? 0L : Integer.BYTES + value.length);
    }

    public static long sizeOfRead(Span span) {
        return sizeOf(span) + Integer.BYTES;
    }

    private static long sizeOf(Span span) {
        Key high = span.high();
        return 1L
                + Integer.BYTES
                + span.low().bytes().length
                + (high == null ? 0L : Integer.BYTES + high.bytes().length);
    }

    private static boolean isCleared(Part part) {
        return part.deletions().size() == 1 && part.deletions().getFirst().equals(Span.ALL);
    }

    private static boolean deletesRanges(Part part) {
        return !part.deletions().isEmpty() && !isCleared(part);
    }

    /** Returns whether a node that knows only format 1 could not apply this command. */
    public static boolean needsFormat2(Patch patch) {
        for (Part part : patch.parts()) {
            if (!part.ranges().isEmpty() || deletesRanges(part)) {
                return true;
            }
        }
        return patch.renews();
    }

    /** Uses the oldest format that can express the command. */
    public static byte[] encode(Patch patch) {
        ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(HEADER_BYTES + sizeOf(patch.parts())));
        out.putShort(needsFormat2(patch) ? FORMAT_2 : FORMAT_1).putLong(patch.id());
        out.put((byte) ((patch.chained() ? CHAINED : 0) | (patch.renews() ? RENEWS : 0)));
        out.putLong(patch.base()).putInt(patch.turnMillis()).put((byte)
                patch.parts().size());
        for (Part part : patch.parts()) {
            writeHead(part, out);
            out.putInt(part.steps().size());
            for (Step step : part.steps()) {
                byte[] value = step.value();
                out.put((byte)
                        (SEEN.indexOf(step.seen()) | (step.writes() ? WRITES : 0) | (value == null ? 0 : HAS_VALUE)));
                out.putInt(step.key().bytes().length).put(step.key().bytes());
                if (value != null) {
                    out.putInt(value.length).put(value);
                }
            }
        }
        return out.array();
    }

    private static void writeHead(Part part, ByteBuffer out) {
        int flags = (part.scanned() ? SCANNED : 0)
                | (isCleared(part) ? CLEARED : 0)
                | (part.ranges().isEmpty() ? 0 : HAS_RANGES)
                | (deletesRanges(part) ? HAS_DELETIONS : 0);
        out.put((byte) part.map()).put((byte) flags);
        if ((flags & HAS_RANGES) != 0) {
            out.putInt(part.ranges().size());
            for (RangeRead range : part.ranges()) {
                writeSpan(range.span(), range.sizeOnly() ? SIZE_ONLY : 0, out);
                out.putInt(range.count());
            }
        }
        if ((flags & HAS_DELETIONS) != 0) {
            out.putInt(part.deletions().size());
            part.deletions().forEach(span -> writeSpan(span, 0, out));
        }
    }

    private static void writeSpan(Span span, int kind, ByteBuffer out) {
        Key high = span.high();
        out.put((byte) (kind | (high == null ? 0 : HAS_HIGH)));
        out.putInt(span.low().bytes().length).put(span.low().bytes());
        if (high != null) {
            out.putInt(high.bytes().length).put(high.bytes());
        }
    }

    /** Copies the keys and values, so the result does not keep the buffer alive. */
    public static Patch decode(ByteBuffer in) throws IOException {
        try {
            short format = in.getShort();
            if (format == FORMAT_1 || format == FORMAT_2) {
                long id = in.getLong();
                int flags = in.get();
                Patch patch = new Patch(
                        id, (flags & CHAINED) != 0, in.getLong(), in.getInt(), readParts(in), (flags & RENEWS) != 0);
                if (!in.hasRemaining() && needsFormat2(patch) == (format == FORMAT_2)) {
                    return patch;
                }
            }
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            throw foreign(e);
        }
        throw foreign(null);
    }

    private static IOException foreign(@Nullable Exception cause) {
        return new IOException(
                "it is no command of a replicated record. If a state machine has used this id, give the record another",
                cause);
    }

    private static List<Part> readParts(ByteBuffer in) {
        List<Part> parts = new ArrayList<>();
        for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
            int map = Byte.toUnsignedInt(in.get());
            int flags = in.get();
            List<RangeRead> ranges = (flags & HAS_RANGES) == 0 ? List.of() : readRanges(in);
            List<Span> deletions = (flags & HAS_DELETIONS) != 0
                    ? readDeletions(in)
                    : (flags & CLEARED) != 0 ? List.of(Span.ALL) : List.of();
            List<Step> steps = new ArrayList<>();
            for (int count = in.getInt(); count > 0; count--) {
                int kind = in.get();
                Key key = new Key(readBytes(in));
                byte[] value = (kind & HAS_VALUE) == 0 ? null : readBytes(in);
                steps.add(new Step(key, SEEN.get(kind & SEEN_MASK), (kind & WRITES) != 0, value));
            }
            parts.add(new Part(map, (flags & SCANNED) != 0, ranges, deletions, steps));
        }
        return parts;
    }

    private static List<RangeRead> readRanges(ByteBuffer in) {
        List<RangeRead> ranges = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            int kind = in.get();
            ranges.add(new RangeRead(readSpan(kind, in), (kind & SIZE_ONLY) != 0, in.getInt()));
        }
        return ranges;
    }

    private static List<Span> readDeletions(ByteBuffer in) {
        List<Span> spans = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            spans.add(readSpan(in.get(), in));
        }
        return spans;
    }

    private static Span readSpan(int kind, ByteBuffer in) {
        return new Span(new Key(readBytes(in)), (kind & HAS_HIGH) == 0 ? null : new Key(readBytes(in)));
    }

    private static byte[] readBytes(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = StateFormat.allocate(length);
        in.get(bytes);
        return bytes;
    }
}
