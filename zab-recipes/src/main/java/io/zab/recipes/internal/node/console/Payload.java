package io.zab.recipes.internal.node.console;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Shows a value as text, without knowing its codec. */
public final class Payload {
    private static final int PREVIEW_BYTES = 200;
    private static final String CONSEQUENCE = "A service that cannot read it keeps its last good value";

    private record Type(String name, Pattern form) {}

    private static final List<Type> TYPES = List.of(
            new Type("a whole number", Pattern.compile("[+-]?\\d+")),
            new Type("a number", Pattern.compile("[+-]?(\\d++\\.?\\d*|\\.\\d+)([eE][+-]?\\d+)?")),
            new Type("true or false", Pattern.compile("(?i)true|false")));

    private Payload() {}

    /** Returns the value without the length that the codecs for strings, bytes and JSON put before it. */
    public static byte[] content(byte[] value) {
        return isFramed(value) ? Arrays.copyOfRange(value, Integer.BYTES, value.length) : value;
    }

    /** Returns a text without its length, and any other value as it is. */
    public static byte[] unframeText(byte[] value) {
        return isBinary(value) || isZero(value) ? value : content(value);
    }

    private static boolean isFramed(byte[] value) {
        return value.length >= Integer.BYTES && ByteBuffer.wrap(value).getInt() == value.length - Integer.BYTES;
    }

    /** Gives plain text the length prefix of an earlier text, so that the application can still decode it. */
    static byte[] encodeLike(byte[] earlier, byte[] bytes) {
        return isFramed(earlier) && !isBinary(earlier) && !isFramed(bytes) && !isBinary(bytes)
                ? ByteBuffer.allocate(Integer.BYTES + bytes.length)
                        .putInt(bytes.length)
                        .put(bytes)
                        .array()
                : bytes;
    }

    /** Returns whether the value may be text. Four zero bytes may be an empty string as well as a number. */
    static boolean isText(byte[] value) {
        return isUtf8(content(value), c -> !Character.isISOControl(c) || "\t\r\n".indexOf(c) >= 0);
    }

    /** Unlike {@link #isText}, this allows the control characters that people paste, such as an escape. */
    private static boolean isBinary(byte[] value) {
        return !isUtf8(content(value), c -> c != 0);
    }

    private static boolean isUtf8(byte[] bytes, IntPredicate allowed) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        return text.chars().allMatch(allowed) && Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes);
    }

    static boolean isZero(byte[] value) {
        return value.length == Integer.BYTES && isFramed(value);
    }

    /** Adds the value, or its start, to a row. Four zero bytes are shown as they are. */
    static void describe(Map<String, @Nullable Object> row, byte[] value, boolean whole) {
        boolean text = isText(value) && !isZero(value);
        byte[] bytes = text ? content(value) : value;
        int end = whole ? bytes.length : Math.min(bytes.length, PREVIEW_BYTES);
        while (text && end < bytes.length && (bytes[end] & 0xc0) == 0x80) {
            end--; // A continuation byte of UTF-8.
        }
        row.put("value", text ? new String(bytes, 0, end, StandardCharsets.UTF_8) : escape(bytes, end));
        row.put("binary", !text);
        row.put("truncated", end < bytes.length);
    }

    private static String escape(byte[] bytes, int end) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < end; i++) {
            if (bytes[i] >= ' ' && bytes[i] <= '~' && bytes[i] != '\\') {
                text.append((char) bytes[i]);
            } else {
                text.append("\\x").append(HexFormat.of().toHexDigits(bytes[i]));
            }
        }
        return text.toString();
    }

    /** Returns a warning if a number, a boolean or a binary value is replaced by something else; otherwise null. */
    static @Nullable String warnAboutType(byte[] earlier, byte[] next) {
        if (isBinary(earlier)) {
            return isBinary(next) ? null : "The value was binary, and the new one is text. " + CONSEQUENCE;
        }
        String before = new String(content(earlier), StandardCharsets.UTF_8).strip();
        String after = new String(content(next), StandardCharsets.UTF_8).strip();
        return TYPES.stream()
                .filter(type -> type.form.matcher(before).matches())
                .findFirst()
                .filter(type -> !type.form.matcher(after).matches())
                .map(type -> "The value was " + type.name + ", and the new one is not. " + CONSEQUENCE)
                .orElse(null);
    }
}
