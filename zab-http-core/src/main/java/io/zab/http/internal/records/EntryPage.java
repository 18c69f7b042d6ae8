package io.zab.http.internal.records;

import io.zab.http.internal.http.Response;
import io.zab.http.internal.json.Json;
import io.zab.runtime.record.RecordImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** The responses of {@code GET /records/RECORD/MAP}. */
final class EntryPage {
    static final int LIMIT_DEFAULT = 100;
    static final int LIMIT_MAX = 10_000;

    /** The entry that passes this size is a page's last. */
    private static final int BYTES_MAX = 1 << 20;

    private EntryPage() {}

    static Response one(EntryJson json, String keyText, RecordImage.@Nullable Entry entry) {
        if (entry == null) {
            String error = "There is no key " + InvalidEntryException.quote(keyText) + " in "
                    + json.map().name();
            return Response.json(404, Json.object("error", error, "absent", true));
        }
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (JsonGenerator out = Syntax.generator(body)) {
            json.write(entry.key(), entry.value(), out);
        } catch (IOException e) {
            return Response.error(409, json.describeUnreadable(entry.key(), e));
        }
        return responseOf(body);
    }

    static Response several(EntryJson json, Iterator<RecordImage.Entry> entries, int limit) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (JsonGenerator out = Syntax.generator(body)) {
            out.writeStartObject().writeArrayPropertyStart("entries");
            String next = null;
            for (int count = 1; next == null && entries.hasNext(); count++) {
                RecordImage.Entry entry = entries.next();
                write(json, entry, out);
                if ((count >= limit || body.size() > BYTES_MAX) && entries.hasNext()) {
                    next = cursorOf(json, entry.key());
                    if (next == null && body.size() > 2 * BYTES_MAX) {
                        return Response.error(409, "These keys cannot be given as after. Export the map instead");
                    }
                }
            }
            out.writeEndArray().writeStringProperty("next", next).writeEndObject();
        }
        return responseOf(body);
    }

    private static void write(EntryJson json, RecordImage.Entry entry, JsonGenerator out) {
        try {
            json.write(entry.key(), entry.value(), out);
        } catch (IOException e) {
            out.writeStartObject().writeStringProperty("map", json.map().name());
            try {
                Object key = json.map().decodeKey(entry.key());
                ValueWriter.write(json.map().keyType(), key, out.writeName("key"));
            } catch (IOException _) {
                // The error says that the key cannot be shown.
            }
            out.writeStringProperty("error", json.describeUnreadable(entry.key(), e))
                    .writeEndObject();
        }
    }

    /** Returns null for a key that no URL can hold. The page then goes on to the next one. */
    private static @Nullable String cursorOf(EntryJson json, byte[] key) {
        try {
            String text = json.formatKey(key);
            return Scalars.hasUnpairedSurrogate(text) ? null : text;
        } catch (IOException _) {
            return null;
        }
    }

    private static Response responseOf(ByteArrayOutputStream body) {
        body.write('\n');
        return Response.bytes(200, "application/json", body.toByteArray());
    }
}
