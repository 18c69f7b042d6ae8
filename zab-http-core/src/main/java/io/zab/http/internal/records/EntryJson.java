package io.zab.http.internal.records;

import io.zab.codec.LayoutNode;
import io.zab.codec.MapLayout;
import io.zab.http.internal.records.ValueReader.Role;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;

/**
 * Converts the keys and values of one map between their bytes and their text. Thread-safe.
 *
 * <p>A method that takes text throws {@link InvalidEntryException} if it does not fit. One that takes bytes throws {@link
 * IOException} if the layout cannot explain all of them.
 */
public record EntryJson(MapLayout map) {
    private interface Reading<T> {
        T from(JsonParser in) throws IOException;
    }

    private interface Encoding<T> {
        T get() throws IOException;
    }

    /** Returns null if the record has no such map. */
    public static @Nullable EntryJson find(List<MapLayout> maps, String name) {
        for (MapLayout map : maps) {
            if (map.name().equals(name)) {
                return new EntryJson(map);
            }
        }
        return null;
    }

    /** Returns the error for a name that {@link #find} did not find. */
    public static String describeUnknown(List<MapLayout> maps, String name) {
        return "The record has no map " + InvalidEntryException.quote(name) + ". It has "
                + maps.stream().map(MapLayout::name).collect(Collectors.joining(", "));
    }

    /** Returns whether a key's text is its JSON string without the quotes. Otherwise it is the key's JSON. */
    public boolean hasTextKeys() {
        return Scalars.isText(map.keyType());
    }

    /** Returns {@code text} or {@code components}, or null if the keys have no prefixes. */
    @Nullable
    String prefixForm() {
        return switch (map.keyType().kind()) {
            case "String" -> "text";
            case LayoutNode.RECORD -> "components";
            default -> null;
        };
    }

    // ---- From text

    /** @param place names the text in an error */
    public byte[] parseKey(String place, String text) {
        return hasTextKeys()
                ? in(place, () -> map.encodeKey(Scalars.parse(map.keyType(), text)))
                : parse(place, text, in -> map.encodeKey(new ValueReader(in, Role.KEY).read(map.keyType())));
    }

    /** Parses the start of a string, or an object with a record's first components. Null or no text selects all keys. */
    public MapLayout.Prefix parsePrefix(@Nullable String text) {
        if (text == null || text.isEmpty()) {
            return MapLayout.Prefix.NONE;
        } else if (prefixForm() == null) {
            throw new InvalidEntryException("only strings and records have one, but the keys of " + map.name()
                            + " have the type " + map.keyType().typeName())
                    .inMember("prefix");
        }
        return hasTextKeys()
                ? in("prefix", () -> map.prefixOfText(text))
                : parse(
                        "prefix",
                        text,
                        in -> map.prefixOfComponents(new ValueReader(in, Role.KEY).readFirstComponents(map.keyType())));
    }

    private static <T> T parse(String place, String json, Reading<T> reading) {
        return in(place, () -> {
            try (JsonParser in = Syntax.parser(json)) {
                if (in.nextToken() == null) {
                    throw new InvalidEntryException("not JSON: the text is empty");
                }
                T result = reading.from(in);
                Syntax.requireEnd(in);
                return result;
            }
        });
    }

    private static <T> T in(String place, Encoding<T> encoding) {
        try {
            return encoding.get();
        } catch (InvalidEntryException e) {
            throw e.inMember(place);
        } catch (JacksonException e) {
            throw Syntax.explain(e).inMember(place);
        } catch (IOException e) {
            throw new InvalidEntryException(String.valueOf(e.getMessage())).inMember(place);
        }
    }

    /** @throws InvalidEntryException unless the text is exactly one JSON value */
    public static void requireJson(String text) {
        try (JsonParser in = Syntax.parser(text)) {
            if (in.nextToken() == null) {
                throw new InvalidEntryException("not JSON: the text is empty");
            }
            in.skipChildren();
            Syntax.requireEnd(in);
        } catch (JacksonException e) {
            throw Syntax.explain(e);
        }
    }

    // ---- To text

    /** Returns the text that {@link #parseKey} takes. */
    public String formatKey(byte[] key) throws IOException {
        Object decoded = map.decodeKey(key);
        return hasTextKeys() ? Scalars.format(decoded) : text(out -> ValueWriter.write(map.keyType(), decoded, out));
    }

    /** Returns a value as JSON. */
    public String formatValue(byte[] value) throws IOException {
        Object decoded = map.decodeValue(value);
        return text(out -> writeValue(decoded, out));
    }

    /** Returns the value of an entry that a node has written, with all its digits and in its order. */
    public static String valueIn(String entry) {
        try (JsonParser in = Syntax.parser(entry)) {
            in.nextToken();
            while (in.nextName() instanceof String member && in.nextToken() != null && !member.equals("value")) {
                in.skipChildren();
            }
            return entry.substring((int) in.currentTokenLocation().getCharOffset(), entry.lastIndexOf('}'));
        }
    }

    static String text(Consumer<JsonGenerator> json) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = Syntax.generator(bytes)) {
            json.accept(out);
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }

    /** Writes an object with the members {@code map}, {@code key} and {@code value}. It writes nothing if it throws. */
    void write(byte[] key, byte[] value, JsonGenerator out) throws IOException {
        Object decodedKey = map.decodeKey(key);
        Object decodedValue = map.decodeValue(value);
        out.writeStartObject().writeStringProperty("map", map.name()).writeName("key");
        ValueWriter.write(map.keyType(), decodedKey, out);
        writeValue(decodedValue, out.writeName("value"));
        out.writeEndObject();
    }

    private void writeValue(Object value, JsonGenerator out) {
        if (map.valueType() instanceof LayoutNode type) {
            ValueWriter.write(type, value, out);
        } else {
            out.writeBoolean(true);
        }
    }

    /** Returns the error for an entry that {@link #write} has refused. */
    String describeUnreadable(byte[] key, IOException cause) {
        String entry;
        try {
            entry = "the value of " + InvalidEntryException.quote(formatKey(key));
        } catch (IOException _) {
            entry = "a key";
        }
        return "This release cannot show " + entry + " in " + map.name() + ": " + cause.getMessage();
    }
}
