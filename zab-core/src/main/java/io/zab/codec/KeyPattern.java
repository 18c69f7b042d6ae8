package io.zab.codec;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * An encoded key, with the places where an equal key can have other bytes.
 *
 * @param fields in ascending order
 */
@SuppressWarnings("ArrayRecordComponent") // Patterns are never compared with equals.
public record KeyPattern(byte[] bytes, List<Field> fields) {
    /** What {@link KeyCodecs} inverts in each byte of a field, if it is asked to mark them. */
    static final int SCALE_MARK = 1;

    static final int OFFSET_MARK = 2;

    /** The int that is a decimal's scale, or else the offset that a {@code ZonedDateTime}'s zone had when it was stored. */
    public record Field(int start, boolean isScale) {
        public int end() {
            return start + Integer.BYTES;
        }

        public int valueIn(byte[] key) {
            return ByteBuffer.wrap(key).getInt(start) ^ Integer.MIN_VALUE;
        }
    }

    /** Returns a pattern that only these bytes match. */
    public static KeyPattern exactly(byte[] bytes) {
        return new KeyPattern(bytes, List.of());
    }

    /** @param marked the same key, with its fields marked */
    static KeyPattern of(byte[] bytes, byte[] marked, boolean withScales) {
        List<Field> fields = new ArrayList<>();
        int at = 0;
        while (at < bytes.length) {
            if (bytes[at] == marked[at]) {
                at++;
                continue;
            }
            int mark = bytes[at] ^ marked[at];
            if (mark != SCALE_MARK && mark != OFFSET_MARK) {
                return exactly(bytes); // The marks have reordered a set within the key.
            } else if (mark == OFFSET_MARK || withScales) {
                fields.add(new Field(at, mark == SCALE_MARK));
            }
            at += Integer.BYTES;
        }
        return new KeyPattern(bytes, fields);
    }

    public boolean hasScales() {
        return has(true);
    }

    public boolean hasOffsets() {
        return has(false);
    }

    private boolean has(boolean scales) {
        for (int index = 0; index < fields.size(); index++) {
            if (fields.get(index).isScale() == scales) {
                return true;
            }
        }
        return false;
    }

    /** Returns a pattern for an equal key's bytes, in which only the scales may still differ. */
    public KeyPattern withOffsetsOf(byte[] equal) {
        return new KeyPattern(equal, fields.stream().filter(Field::isScale).toList());
    }

    /** Returns the end of a field's decimal or time. A zone's id follows its offset, and ends with a zero. */
    public int endOfValue(Field field) {
        if (field.isScale()) {
            return field.end();
        }
        int last = field.end();
        while (bytes[last] != 0) {
            last++;
        }
        return last + 1;
    }

    /** Returns a negative number if a key precedes this one, zero if it is equal, and otherwise a positive number. */
    public int orderOf(byte[] key) {
        if (fields.isEmpty()) {
            return Arrays.compareUnsigned(key, bytes);
        }
        int from = 0;
        for (Field field : fields) {
            // An offset orders different zones, so it is skipped only within one.
            int end = endOfValue(field);
            if (end <= key.length && Arrays.equals(key, field.end(), end, bytes, field.end(), end)) {
                int order = Arrays.compareUnsigned(key, from, field.start(), bytes, from, field.start());
                if (order != 0) {
                    return order;
                }
                from = field.end();
            }
        }
        return Arrays.compareUnsigned(key, from, key.length, bytes, from, bytes.length);
    }
}
