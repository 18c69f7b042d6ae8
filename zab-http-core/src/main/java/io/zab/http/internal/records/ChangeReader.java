package io.zab.http.internal.records;

import static io.zab.http.internal.records.InvalidEntryException.quote;

import io.zab.codec.LayoutNode;
import io.zab.codec.MapCodec;
import io.zab.codec.MapLayout;
import io.zab.http.internal.records.ValueReader.Role;
import io.zab.runtime.record.EntryChange;
import io.zab.runtime.record.EntryChange.Content;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Reads the body of {@code POST /records/RECORD}. It builds no tree of the JSON, so the heap holds one value at a time. */
final class ChangeReader {
    private final JsonParser in;
    private final MapLayout map;

    private @Nullable Object key;
    private byte @Nullable [] keyBytes;
    private @Nullable Object value;
    private @Nullable Content written;
    private @Nullable Content expected;

    private ChangeReader(JsonParser in, MapLayout map) {
        this.in = in;
        this.map = map;
    }

    /**
     * @param only the map of all changes, which then need not name it; or null
     * @throws InvalidEntryException for the first change that is invalid
     */
    static List<EntryChange> read(byte[] body, List<MapLayout> maps, @Nullable MapLayout only) {
        List<EntryChange> changes = new ArrayList<>();
        // A change may name its map last, so a second parser reads ahead.
        try (JsonParser ahead = Syntax.parser(body);
                JsonParser in = Syntax.parser(body)) {
            if (ahead.nextToken() != JsonToken.START_ARRAY) {
                throw new InvalidEntryException(
                        "The body must be an array such as [{\"map\":\"tenants\",\"key\":\"t1\",\"value\":null}]");
            }
            in.nextToken();
            try {
                while (ahead.nextToken() != JsonToken.END_ARRAY) {
                    changes.add(new ChangeReader(in, mapOf(ahead, maps, only)).read());
                }
            } catch (InvalidEntryException e) {
                throw e.inChange(changes.size());
            } catch (JacksonException e) {
                throw Syntax.explain(e).inChange(changes.size());
            }
            Syntax.requireEnd(ahead);
        } catch (JacksonException e) {
            throw Syntax.explain(e);
        }
        return changes;
    }

    private static MapLayout mapOf(JsonParser ahead, List<MapLayout> maps, @Nullable MapLayout only) {
        if (!ahead.hasToken(JsonToken.START_OBJECT)) {
            throw new InvalidEntryException("expected an object with the members map, key and value");
        }
        String name = null;
        for (String member = ahead.nextName(); member != null; member = ahead.nextName()) {
            JsonToken first = ahead.nextToken();
            if (!member.equals("map")) {
                ahead.skipChildren();
            } else if (name != null || first != JsonToken.VALUE_STRING) {
                throw new InvalidEntryException("expected one string").inMember("map");
            } else {
                name = ahead.getString();
            }
        }
        if (only != null && (name == null || name.equals(only.name()))) {
            return only;
        } else if (name == null) {
            throw new InvalidEntryException("the member is missing").inMember("map");
        } else if (only != null) {
            throw new InvalidEntryException("expected " + quote(only.name()) + ", but found " + quote(name))
                    .inMember("map");
        } else if (EntryJson.find(maps, name) instanceof EntryJson found) {
            return found.map();
        }
        throw new InvalidEntryException(EntryJson.describeUnknown(maps, name)).inMember("map");
    }

    private EntryChange read() {
        in.nextToken();
        for (String member = in.nextName(); member != null; member = in.nextName()) {
            in.nextToken();
            try {
                readMember(member);
            } catch (InvalidEntryException e) {
                throw e.inMember(member);
            } catch (IOException e) {
                throw new InvalidEntryException(String.valueOf(e.getMessage())).inMember(member);
            }
        }
        if (key == null || keyBytes == null) {
            throw new InvalidEntryException("the member is missing").inMember("key");
        } else if (written == null && expected == null) {
            throw new InvalidEntryException("the member is missing. Null deletes the key").inMember("value");
        }
        return new EntryChange(map, keyBytes, expected, written, value == null ? 1 : map.since(key, value));
    }

    private void readMember(String member) throws IOException {
        switch (member) {
            case "map" -> {}
            case "key" -> {
                requireFirst(key);
                key = new ValueReader(in, Role.KEY).read(map.keyType());
                keyBytes = map.encodeKey(key);
            }
            case "value" -> {
                requireFirst(written);
                value = readValue(Role.VALUE);
                written = contentOf(value);
            }
            case "expect" -> {
                requireFirst(expected);
                expected = contentOf(readValue(Role.EXPECTED_VALUE));
            }
            default -> throw new InvalidEntryException("a change has only the members map, key, value and expect");
        }
    }

    private static void requireFirst(@Nullable Object earlier) {
        if (earlier != null) {
            throw new InvalidEntryException("the member is repeated");
        }
    }

    private @Nullable Object readValue(Role role) {
        if (in.hasToken(JsonToken.VALUE_NULL)) {
            return null;
        } else if (map.valueType() instanceof LayoutNode type) {
            return new ValueReader(in, role).read(type);
        } else if (!in.hasToken(JsonToken.VALUE_TRUE)) {
            throw new InvalidEntryException(map.name() + " is a set, so use true for an element, or null for none");
        }
        return MapCodec.PRESENT;
    }

    private Content contentOf(@Nullable Object decoded) throws IOException {
        return decoded == null ? Content.ABSENT : new Content(map.encodeValue(decoded));
    }
}
