package io.zab.http.internal.json;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.util.ByteArrayBuilder;

/** Builds and writes JSON values. */
public final class Json {
    private record Large(@Nullable Long number) {}

    private Json() {}

    /**
     * Marks a value of {@link #object} that may exceed 2^53, which JavaScript would round. The object gets the number,
     * and its digits in a second member whose name ends with {@code String}.
     */
    public static Object large(@Nullable Long number) {
        return new Large(number);
    }

    /**
     * Returns an object whose members keep their order.
     *
     * @param namesAndValues alternating names and values
     */
    public static Map<String, @Nullable Object> object(@Nullable Object... namesAndValues) {
        if (namesAndValues.length % 2 != 0) {
            throw new IllegalArgumentException("The last name has no value");
        }
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            String name = String.valueOf(namesAndValues[i]);
            if (namesAndValues[i + 1] instanceof Large large) {
                object.put(name, large.number);
                object.put(name + "String", large.number == null ? null : large.number.toString());
            } else {
                object.put(name, namesAndValues[i + 1]);
            }
        }
        return object;
    }

    /**
     * Formats a value as one line of JSON, in ASCII.
     *
     * @param value null, a boolean, a number, a map, an iterable, or a byte array, which is written in Base64; any other
     *     object is written as its {@code toString()}
     */
    public static String write(@Nullable Object value) {
        return Jackson.MAPPER.asString(value);
    }

    /** Like {@link #write}, but returns bytes and appends a line feed. */
    public static byte[] line(@Nullable Object value) {
        try (ByteArrayBuilder out = new ByteArrayBuilder()) {
            Jackson.MAPPER.write(value, out);
            out.write('\n');
            return out.toByteArray();
        }
    }
}
