package io.zab.recipes.internal.format.command;

import io.zab.recipes.internal.format.command.ConfigCommand.Operation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the most frequent record, a commit of one put without a session. The bytes are those of the
 * derived codec, which needs reflection and several copies of the value.
 */
public final class PlainPut {
    static final byte CODE = 4;

    /** The part's code, the tag of a commit, its session, the number of operations and the tag of a put. */
    private static final byte[] HEADER = {CODE, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 3};

    private static final int KEY_AT = HEADER.length + Integer.BYTES;
    /** Includes the length of the value and the last byte, which is 0 unless the key is ephemeral. */
    private static final int FIXED_BYTES = KEY_AT + Integer.BYTES + 1;

    private PlainPut() {}

    /** The key must be valid Unicode. */
    public static byte[] encode(String key, byte[] value) {
        byte[] text = key.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(FIXED_BYTES + text.length + value.length)
                .put(HEADER)
                .putInt(text.length)
                .put(text)
                .putInt(value.length)
                .put(value)
                .array();
    }

    /** Returns null for any other record, including a malformed one. */
    static @Nullable ConfigCommand decode(byte[] record) {
        int content = record.length - FIXED_BYTES;
        int last = record.length - 1;
        if (content < 0 || record[last] != 0 || !Arrays.equals(record, 0, HEADER.length, HEADER, 0, HEADER.length)) {
            return null;
        }
        ByteBuffer numbers = ByteBuffer.wrap(record);
        int keyBytes = numbers.getInt(HEADER.length);
        int valueBytes = content - keyBytes;
        if (keyBytes < 0 || valueBytes < 0 || numbers.getInt(KEY_AT + keyBytes) != valueBytes) {
            return null;
        }
        String key = new String(record, KEY_AT, keyBytes, StandardCharsets.UTF_8);
        byte[] value = Arrays.copyOfRange(record, last - valueBytes, last);
        return new ConfigCommand.Commit(0, List.of(new Operation.Put(key, value, false)));
    }
}
