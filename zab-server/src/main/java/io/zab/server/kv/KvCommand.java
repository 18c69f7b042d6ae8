package io.zab.server.kv;

import io.zab.Zxid;
import io.zab.http.internal.http.Keys;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A write to the store, proposed as the payload of a transaction. */
public sealed interface KvCommand {
    /** The maximum value length, in bytes. */
    int VALUE_BYTES_MAX = 1 << 20;

    /** The maximum payload length, enough for a put with the longest key and value. */
    int PAYLOAD_BYTES_MAX = VALUE_BYTES_MAX + Keys.BYTES_MAX + 64;

    String key();

    Condition condition();

    /** Sets a key. */
    record Put(String key, byte[] value, Condition condition) implements KvCommand {}

    /** Removes a key. */
    record Delete(String key, Condition condition) implements KvCommand {}

    /** Encodes a kind byte, the condition, the length-prefixed key and, for a put, the value. */
    default byte[] encode() {
        return switch (this) {
            case Put put ->
                header('P', put.key, put.condition, put.value.length)
                        .put(put.value)
                        .array();
            case Delete delete -> header('D', delete.key, delete.condition, 0).array();
        };
    }

    /** Returns whether these are the bytes of a {@link Delete}. */
    static boolean isDelete(byte[] command) {
        return command.length > 0 && command[0] == 'D';
    }

    private static ByteBuffer header(char kind, String key, Condition condition, int more) {
        byte[] keyBytes = key.getBytes(StandardCharsets.UTF_8);
        long expected = condition instanceof Condition.ChangedAt changed
                ? changed.zxid().value()
                : 0;
        char conditionKind = switch (condition) {
            case Condition.Absent _ -> 'A';
            case Condition.ChangedAt _ -> expected > 0 ? 'Z' : '-';
            case Condition.Always _ -> '-';
        };
        ByteBuffer out = ByteBuffer.allocate(1 + 1 + 8 + 2 + keyBytes.length + more);
        out.put((byte) kind);
        out.put((byte) conditionKind);
        return out.putLong(expected).putShort((short) keyBytes.length).put(keyBytes);
    }

    /**
     * Decodes the output of {@link #encode}.
     *
     * @throws IllegalArgumentException if the command or condition kind is unknown
     */
    static KvCommand decode(ByteBuffer in) {
        byte kind = in.get();
        byte conditionKind = in.get();
        long expected = in.getLong();
        Condition condition = switch (conditionKind) {
            case 'A' -> new Condition.Absent();
            case 'Z' -> new Condition.ChangedAt(new Zxid(expected));
            case '-' -> new Condition.Always();
            default -> throw new IllegalArgumentException("Unknown condition " + conditionKind + " in a command");
        };
        byte[] key = new byte[in.getShort()];
        in.get(key);
        byte[] value = new byte[in.remaining()];
        in.get(value);
        String keyText = new String(key, StandardCharsets.UTF_8);
        return switch (kind) {
            case 'P' -> new Put(keyText, value, condition);
            case 'D' -> new Delete(keyText, condition);
            default ->
                throw new IllegalArgumentException(
                        "Unknown command " + kind + ": was it written by a newer version of this program?");
        };
    }
}
