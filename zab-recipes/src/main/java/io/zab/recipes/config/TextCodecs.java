package io.zab.recipes.config;

import io.zab.Codec;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;

/**
 * Codecs for values that people write and read, as with the command {@code config put limit 100}.
 *
 * <p>{@link Codec#encode} and {@link Codec#decode} use plain UTF-8. In a stream, a length precedes the text. All codecs
 * except {@link #strings()} ignore white space around the text.
 */
public final class TextCodecs {
    private TextCodecs() {}

    /** Returns a codec for the text itself. */
    public static Codec<String> strings() {
        return new Text<>(text -> text, text -> text);
    }

    /** Returns a codec for decimal 32-bit integers. */
    public static Codec<Integer> integers() {
        return of(Integer::valueOf, String::valueOf);
    }

    /** Returns a codec for decimal 64-bit integers. */
    public static Codec<Long> longs() {
        return of(Long::valueOf, String::valueOf);
    }

    /** Returns a codec for floating-point numbers, such as {@code 0.25}. */
    public static Codec<Double> doubles() {
        return of(Double::valueOf, String::valueOf);
    }

    /** Returns a codec for {@code true} and {@code false}, in any case. It rejects all other text. */
    public static Codec<Boolean> booleans() {
        return of(
                text -> switch (text.toLowerCase(Locale.ROOT)) {
                    case "true" -> true;
                    case "false" -> false;
                    default -> throw new IllegalArgumentException("expected true or false");
                },
                String::valueOf);
    }

    /** Returns a codec for ISO 8601 durations, such as {@code PT30S}. */
    public static Codec<Duration> durations() {
        return of(Duration::parse, Duration::toString);
    }

    /**
     * Returns a codec for any type with a text form.
     *
     * @param parser throws a runtime exception to reject the text, for example a number that is out of range
     */
    public static <T> Codec<T> of(Function<String, T> parser, Function<T, String> formatter) {
        return new Text<>(parser.compose(String::strip), Objects.requireNonNull(formatter, "formatter"));
    }

    private record Text<T>(Function<String, T> parser, Function<T, String> formatter) implements Codec<T> {
        @Override
        public byte[] encode(T value) throws IOException {
            ByteBuffer bytes = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(formatter.apply(value)));
            return Arrays.copyOf(bytes.array(), bytes.limit());
        }

        @Override
        public T decode(byte[] bytes) throws IOException {
            CharBuffer text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
            try {
                return Objects.requireNonNull(parser.apply(text.toString()), "the parser returned null");
            } catch (RuntimeException e) {
                throw new IOException("invalid text: " + e.getMessage(), e);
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
