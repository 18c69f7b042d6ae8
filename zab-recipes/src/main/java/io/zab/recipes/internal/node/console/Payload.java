package io.zab.recipes.internal.node.console;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Shows a value as text, without knowing its codec. */
public final class Payload {
    private static final int PREVIEW_BYTES = 200;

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

    private static boolean isFramed(byte[] value) {
        return value.length >= Integer.BYTES && ByteBuffer.wrap(value).getInt() == value.length - Integer.BYTES;
    }

    /** Encodes text in the form of an earlier value, so that the application can still decode it. */
    static byte[] encodeLike(byte[] earlier, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return isFramed(earlier)
                ? ByteBuffer.allocate(Integer.BYTES + bytes.length)
                        .putInt(bytes.length)
                        .put(bytes)
                        .array()
                : bytes;
    }

    /** Returns whether the value may be text. Four zero bytes may be an empty string as well as a number. */
    static boolean isText(byte[] value) {
        byte[] content = content(value);
        String text = new String(content, StandardCharsets.UTF_8);
        return text.chars().noneMatch(c -> Character.isISOControl(c) && "\t\r\n".indexOf(c) < 0)
                && Arrays.equals(text.getBytes(StandardCharsets.UTF_8), content);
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

    /** Returns a warning if a number or boolean is replaced by something else; otherwise null. */
    static @Nullable String warnAboutType(byte[] earlier, byte[] next) {
        String before = new String(content(earlier), StandardCharsets.UTF_8).strip();
        String after = new String(content(next), StandardCharsets.UTF_8).strip();
        return TYPES.stream()
                .filter(type -> type.form.matcher(before).matches())
                .findFirst()
                .filter(type -> !type.form.matcher(after).matches())
                .map(type -> "The value was " + type.name
                        + ", and the new one is not. A service that cannot read it keeps its last good value")
                .orElse(null);
    }
}
