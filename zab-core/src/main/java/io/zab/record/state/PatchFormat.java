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
    private static final short MAGIC = (short) 0xD701;

    private static final int PART_BYTES = 6;
    private static final int SCANNED = 1;
    private static final int CLEARED = 2;
    private static final int SEEN_MASK = 3;
    private static final int WRITES = 4;
    private static final int HAS_VALUE = 8;
    private static final List<Seen> SEEN = List.of(Seen.values());

    private PatchFormat() {}

    public static long sizeOf(List<Part> parts) {
        long bytes = 0;
        for (Part part : parts) {
            bytes += PART_BYTES;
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

    public static byte[] encode(Patch patch) {
        ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(HEADER_BYTES + sizeOf(patch.parts())));
        out.putShort(MAGIC).putLong(patch.id()).put((byte) (patch.chained() ? 1 : 0));
        out.putLong(patch.base()).putInt(patch.turnMillis()).put((byte)
                patch.parts().size());
        for (Part part : patch.parts()) {
            out.put((byte) part.map()).put((byte) ((part.scanned() ? SCANNED : 0) | (part.cleared() ? CLEARED : 0)));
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

    /** Copies the keys and values, so the result does not keep the buffer alive. */
    public static Patch decode(ByteBuffer in) throws IOException {
        try {
            if (in.getShort() == MAGIC) {
                Patch patch = new Patch(in.getLong(), in.get() != 0, in.getLong(), in.getInt(), readParts(in));
                if (!in.hasRemaining()) {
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
            List<Step> steps = new ArrayList<>();
            for (int count = in.getInt(); count > 0; count--) {
                int kind = in.get();
                Key key = new Key(readBytes(in));
                byte[] value = (kind & HAS_VALUE) == 0 ? null : readBytes(in);
                steps.add(new Step(key, SEEN.get(kind & SEEN_MASK), (kind & WRITES) != 0, value));
            }
            parts.add(new Part(map, (flags & SCANNED) != 0, (flags & CLEARED) != 0, steps));
        }
        return parts;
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
