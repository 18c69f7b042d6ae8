package io.zab.recipes.config;

import io.zab.Codec;
import io.zab.PayloadTooLargeException;
import io.zab.recipes.internal.format.Checks;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Codecs for values that people write and read, as with the command {@code config put limit 100}.
 *
 * <p>{@link Codec#encode} and {@link Codec#decode} use plain UTF-8. In a stream, a length precedes the text. All codecs
 * except {@link #strings()} ignore white space around the text. They also accept a byte order mark, of UTF-8 or UTF-16, as
 * editors and shells on Windows write it.
 */
public final class TextCodecs {
    private static final Pattern AMOUNT = Pattern.compile("([+-]?\\d+)\\s*([a-zA-Z]+)");
    private static final Map<String, ChronoUnit> UNITS = Map.of(
            "ns", ChronoUnit.NANOS,
            "us", ChronoUnit.MICROS,
            "ms", ChronoUnit.MILLIS,
            "s", ChronoUnit.SECONDS,
            "m", ChronoUnit.MINUTES,
            "h", ChronoUnit.HOURS,
            "d", ChronoUnit.DAYS);

    private TextCodecs() {}

    /** Returns a codec for the text itself. */
    public static Codec<String> strings() {
        return new Text<>(text -> text, text -> text, false);
    }

    /** Returns a codec for decimal 32-bit integers. */
    public static Codec<Integer> integers() {
        return expecting("a whole number such as 100, from -2147483648 to 2147483647", Integer::valueOf);
    }

    /** Returns a codec for decimal 64-bit integers. */
    public static Codec<Long> longs() {
        return expecting("a whole number of 64 bits, such as 100", Long::valueOf);
    }

    /** Returns a codec for floating-point numbers, such as {@code 0.25}. */
    public static Codec<Double> doubles() {
        return expecting("a number such as 0.25", Double::valueOf);
    }

    /** Returns a codec for {@code true} and {@code false}, in any case. It rejects all other text. */
    public static Codec<Boolean> booleans() {
        return expecting("true or false", text -> switch (text.toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException();
        });
    }

    /**
     * Returns a codec for durations. It reads a whole number with the unit ns, us, ms, s, m, h or d, such as {@code 30s}, and
     * ISO 8601, such as {@code PT30S}. It writes ISO 8601.
     */
    public static Codec<Duration> durations() {
        return expecting("a duration with a unit, such as 500ms, 30s or PT1M", text -> {
            Matcher amount = AMOUNT.matcher(text);
            ChronoUnit unit = amount.matches() ? UNITS.get(amount.group(2).toLowerCase(Locale.ROOT)) : null;
            return unit == null ? Duration.parse(text) : Duration.of(Long.parseLong(amount.group(1)), unit);
        });
    }

    /**
     * Returns a codec for any type with a text form.
     *
     * @param parser throws a runtime exception to reject the text, for example a number that is out of range
     */
    public static <T> Codec<T> of(Function<String, T> parser, Function<T, String> formatter) {
        return new Text<>(parser.compose(String::strip), Objects.requireNonNull(formatter, "formatter"), true);
    }

    private static <T> Codec<T> expecting(String form, Function<String, T> parser) {
        return of(
                text -> {
                    try {
                        return parser.apply(text);
                    } catch (IllegalArgumentException | DateTimeException | ArithmeticException e) {
                        throw new IllegalArgumentException("expected " + form + ", but found " + Checks.quote(text), e);
                    }
                },
                String::valueOf);
    }

    private record Text<T>(Function<String, T> parser, Function<T, String> formatter, boolean readsMark)
            implements Codec<T> {
        /** Declared, so that a mount accepts this codec at any version. */
        @Override
        public int since(T value) {
            return 1;
        }

        @Override
        public byte[] encode(T value) throws IOException {
            return encode(value, Integer.MAX_VALUE);
        }

        @Override
        public byte[] encode(T value, int bytesMax) throws IOException {
            String text = formatter.apply(value);
            if (text.length() > bytesMax) {
                throw new PayloadTooLargeException("Not applied: the text takes more than " + bytesMax + " bytes");
            }
            ByteBuffer bytes = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
            return Arrays.copyOf(bytes.array(), bytes.limit());
        }

        @Override
        public T decode(byte[] bytes) throws IOException {
            String text = textOf(bytes);
            try {
                return Objects.requireNonNull(parser.apply(text), "the parser returned null");
            } catch (RuntimeException e) {
                throw new IOException("invalid text: " + e.getMessage(), e);
            }
        }

        private String textOf(byte[] bytes) throws IOException {
            ByteBuffer buffer = ByteBuffer.wrap(bytes);
            // Neither of the two marks of UTF-16 is valid UTF-8.
            boolean utf16 =
                    readsMark && bytes.length >= 2 && (buffer.getChar(0) == 0xFEFF || buffer.getChar(0) == 0xFFFE);
            try {
                String text = (utf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
                        .newDecoder()
                        .decode(buffer)
                        .toString();
                return readsMark && text.startsWith("\uFEFF") ? text.substring(1) : text;
            } catch (CharacterCodingException e) {
                throw new IOException(
                        "invalid text: expected UTF-8, but found other bytes at offset " + buffer.position(), e);
            }
        }

        @Override
        public void write(T value, DataOutput out) throws IOException {
            Codec.bytes().write(encode(value), out);
        }

        @Override
        public T read(DataInput in) throws IOException {
            return decode(Codec.bytes().read(in));
        }
    }
}
