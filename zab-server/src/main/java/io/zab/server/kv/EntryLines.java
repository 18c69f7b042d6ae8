package io.zab.server.kv;

import io.zab.http.internal.http.Response;
import io.zab.http.internal.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** The body of {@code /entries}: one JSON line per entry in key order, produced as fast as the client reads. */
record EntryLines(KvState state) implements Response.Body {
    private static final int BATCH_BYTES = 32 * 1024;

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
            private @Nullable KvEntry entry = state.after("");

            @Override
            public boolean hasNext() {
                return entry != null;
            }

            @Override
            public byte[] next() {
                ByteArrayOutputStream batch = new ByteArrayOutputStream();
                while (entry != null && batch.size() < BATCH_BYTES) {
                    batch.writeBytes(
                            Json.line(Json.object("key", entry.key(), "zxid", entry.zxid(), "base64", entry.value())));
                    entry = state.after(entry.key());
                }
                return batch.toByteArray();
            }
        };
    }
}
