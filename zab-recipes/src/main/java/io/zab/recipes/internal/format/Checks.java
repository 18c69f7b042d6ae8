package io.zab.recipes.internal.format;

import io.zab.Codec;
import io.zab.PayloadTooLargeException;
import io.zab.recipes.Limits;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Validates input. The caller's node checks before it proposes, and the state machine checks again, because it must
 * survive any command. Each check returns null if the input is valid.
 */
public final class Checks {
    private static final int QUOTED_CHARS_MAX = 80;
    private static final long DELAY_NANOS_MAX = Limits.DELAY.toNanos();

    private Checks() {}

    /** Throws the refusal's exception, if there is one. */
    public static void require(@Nullable Refusal refusal) {
        if (refusal != null) {
            throw refusal.toException();
        }
    }

    /** Returns the first refusal; null if there is none. */
    public static @Nullable Refusal first(@Nullable Refusal... refusals) {
        for (Refusal refusal : refusals) {
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    public static @Nullable Refusal name(String what, String name) {
        if (name.isEmpty()) {
            return Refusal.invalid("the " + what + " is empty. Use 1 to " + Limits.NAME_BYTES + " bytes");
        }
        long bytes = 0;
        for (int at = 0; at < name.length(); ) {
            int point = name.codePointAt(at);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                return Refusal.invalid(
                        "the " + what + " " + quote(name) + " has an unpaired surrogate. Use valid Unicode");
            }
            bytes += point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4;
            at += Character.charCount(point);
        }
        return bytes <= Limits.NAME_BYTES
                ? null
                : Refusal.limit("the " + what + " " + quote(name) + " has " + bytes + " bytes. Shorten it to "
                        + Limits.NAME_BYTES);
    }

    public static @Nullable Refusal value(byte[] value) {
        return value.length <= Limits.VALUE_BYTES
                ? null
                : Refusal.limit("the value has " + value.length + " bytes, and the limit is " + Limits.VALUE_BYTES
                        + ". Store it elsewhere and pass a reference");
    }

    /** Encodes a value, and throws the exception of {@link #value} if the codec stops at the limit. */
    public static <T> byte[] encode(Codec<T> codec, T value) throws IOException {
        try {
            return codec.encode(value, Limits.VALUE_BYTES);
        } catch (PayloadTooLargeException _) {
            throw Refusal.limit("the value is too large, and the limit is " + Limits.VALUE_BYTES
                            + " bytes. Store it elsewhere and pass a reference")
                    .toException();
        }
    }

    public static @Nullable Refusal range(String what, long value, long min, long max) {
        return value >= min && value <= max
                ? null
                : Refusal.invalid(what + " is " + value + ". Use " + min + " to " + max);
    }

    /** Checks a result of {@link #nanos}. */
    public static @Nullable Refusal delay(String what, long nanos) {
        return nanos >= 0 && nanos <= DELAY_NANOS_MAX
                ? null
                : Refusal.invalid("the " + what + " is " + Duration.ofNanos(nanos) + ". Use 0 to "
                        + Limits.DELAY.toDays() + " days");
    }

    /** Like {@link #delay}, but zero is invalid. */
    public static @Nullable Refusal lease(long nanos) {
        return nanos > 0
                ? delay("lease", nanos)
                : Refusal.invalid("the lease is " + Duration.ofNanos(nanos) + ". Use a positive duration");
    }

    /** Converts a duration, limited to a century in either direction so that sums do not overflow. */
    public static long nanos(Duration duration) {
        long century = 100 * DELAY_NANOS_MAX;
        return Math.clamp(TimeUnit.NANOSECONDS.convert(duration), -century, century);
    }

    /** Quotes a user's text for a message or a log line: shortened, and without control characters. */
    public static String quote(String text) {
        return quote(text, QUOTED_CHARS_MAX);
    }

    public static String quote(String text, int charsMax) {
        StringBuilder quoted = new StringBuilder("\"");
        text.codePoints().limit(charsMax).forEach(point -> {
            switch (Character.getType(point)) {
                case Character.CONTROL,
                        Character.FORMAT,
                        Character.SURROGATE,
                        Character.LINE_SEPARATOR,
                        Character.PARAGRAPH_SEPARATOR -> quoted.append(String.format(Locale.ROOT, "\\u%04x", point));
                default ->
                    quoted.append(point == '"' || point == '\\' ? "\\" : "").appendCodePoint(point);
            }
        });
        return quoted.append(text.codePointCount(0, text.length()) > charsMax ? "...\"" : "\"")
                .toString();
    }
}
