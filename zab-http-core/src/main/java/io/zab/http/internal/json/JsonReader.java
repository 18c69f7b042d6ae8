package io.zab.http.internal.json;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.util.JsonParserDelegate;

/** Parses JSON. Objects become maps, arrays become lists, integers {@code Long} and other numbers {@code Double}. */
public final class JsonReader {
    private JsonReader() {}

    /**
     * Parses one JSON value.
     *
     * @throws IllegalArgumentException if the text is not valid JSON; the message gives the position
     */
    public static @Nullable Object parse(String text) {
        try (JsonParser parser = new Longs(Jackson.MAPPER.createParser(text))) {
            try {
                Object value = Jackson.MAPPER.anyFrom(parser);
                if (parser.nextToken() != null) {
                    throw new StreamReadException(parser, "unexpected text after the value");
                }
                return value;
            } catch (JacksonException e) {
                long at = parser.currentLocation().getCharOffset();
                throw new IllegalArgumentException("Not JSON at character " + at + ": " + e.getOriginalMessage(), e);
            }
        }
    }

    /**
     * Parses one JSON object.
     *
     * @throws IllegalArgumentException if the text is not a JSON object
     */
    @SuppressWarnings("unchecked") // Jackson creates only maps of this type
    public static Map<String, @Nullable Object> parseObject(String text) {
        Object value = parse(text);
        if (value instanceof Map<?, ?> map) {
            return (Map<String, @Nullable Object>) map;
        }
        throw new IllegalArgumentException("Not a JSON object: " + text);
    }

    /** Makes every integer a {@code Long}. Jackson would choose the type by the value. */
    private static final class Longs extends JsonParserDelegate {
        Longs(JsonParser parser) {
            super(parser);
        }

        @Override
        public NumberType getNumberType() {
            return hasToken(JsonToken.VALUE_NUMBER_INT) ? NumberType.LONG : NumberType.DOUBLE;
        }
    }
}
