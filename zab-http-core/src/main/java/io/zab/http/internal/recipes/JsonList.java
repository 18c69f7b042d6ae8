package io.zab.http.internal.recipes;

import io.zab.http.internal.http.Response;
import io.zab.http.internal.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The body of a JSON object with one long list, produced as fast as the client reads. The JSON of a list can take a hundred
 * times the memory of its elements, which share their data with the state.
 *
 * @param before the text up to the list's first element
 * @param after the text from the end of its last element
 */
record JsonList<T>(String before, List<T> elements, Function<T, ?> json, String after) implements Response.Body {
    private static final int BATCH_BYTES = 32 * 1024;
    /** A shorter body is built at once, because it then reserves less memory than a stream. */
    private static final long BUILT_BYTES_MAX = 1 << 20;
    /** An estimate of an element's JSON without its users' data. */
    private static final int ELEMENT_BYTES = 64;

    /**
     * Returns a 200 response.
     *
     * @param object has an empty list in the place of the elements, and no text
     * @param size gives the bytes of an element's names and values
     */
    static <T> Response of(
            Map<String, @Nullable Object> object, List<T> elements, ToIntFunction<T> size, Function<T, ?> json) {
        String frame = Json.write(object) + "\n";
        int inside = frame.indexOf("[]") + 1;
        var body = new JsonList<>(frame.substring(0, inside), elements, json, frame.substring(inside));
        if (elements.stream()
                        .mapToLong(each -> ELEMENT_BYTES + size.applyAsInt(each))
                        .sum()
                > BUILT_BYTES_MAX) {
            return new Response(200, "application/json", Map.of(), body);
        }
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        body.parts().forEachRemaining(whole::writeBytes);
        return Response.bytes(200, "application/json", whole.toByteArray());
    }

    @Override
    public long length() {
        return 0;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        for (Iterator<byte[]> parts = parts(); parts.hasNext(); ) {
            out.write(parts.next());
        }
    }

    @Override
    public Iterator<byte[]> parts() {
        return new Iterator<>() {
            private int written;
            private boolean ended;

            @Override
            public boolean hasNext() {
                return !ended;
            }

            @Override
            public byte[] next() {
                StringBuilder batch = new StringBuilder(written == 0 ? before : "");
                for (; written < elements.size() && batch.length() < BATCH_BYTES; written++) {
                    batch.append(written == 0 ? "" : ",").append(Json.write(json.apply(elements.get(written))));
                }
                ended = written == elements.size();
                return batch.append(ended ? after : "").toString().getBytes(StandardCharsets.UTF_8);
            }
        };
    }
}
