package io.zab.http.internal.records;

import io.zab.codec.MapLayout;
import io.zab.runtime.record.RecordImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * One state of a record as JSON lines, in parts of about 32 KiB that end with a line. It omits nothing silently: at an entry that
 * it cannot show, the last line is <code>{"error":…}</code>, and the next call throws {@link UncheckedIOException}.
 */
public final class ExportLines implements Iterator<byte[]> {
    private static final int PART_BYTES = 32 << 10;

    private final RecordImage image;
    private final Iterator<MapLayout> maps;
    private final MapLayout.Prefix prefix;
    private final ByteArrayOutputStream part = new ByteArrayOutputStream();

    private @Nullable EntryJson map;
    private Iterator<RecordImage.Entry> entries = Collections.emptyIterator();
    private @Nullable UncheckedIOException failure;

    /** @param prefix selects among the keys of each of the maps */
    public ExportLines(RecordImage image, List<MapLayout> maps, MapLayout.Prefix prefix) {
        this.image = image;
        this.maps = maps.iterator();
        this.prefix = prefix;
    }

    @Override
    public boolean hasNext() {
        while (!entries.hasNext() && maps.hasNext()) {
            map = new EntryJson(maps.next());
            entries = image.entries(map.map(), prefix, null);
        }
        return failure != null || entries.hasNext();
    }

    @Override
    public byte[] next() {
        if (failure != null) {
            throw failure;
        } else if (!hasNext() || map == null) {
            throw new NoSuchElementException();
        }
        part.reset();
        try (JsonGenerator out = Syntax.generator(part)) {
            while (failure == null && part.size() < PART_BYTES && entries.hasNext()) {
                write(map, entries.next(), out);
                out.writeRaw('\n');
            }
        }
        return part.toByteArray();
    }

    private void write(EntryJson json, RecordImage.Entry entry, JsonGenerator out) {
        try {
            json.write(entry.key(), entry.value(), out);
        } catch (IOException e) {
            String error = json.describeUnreadable(entry.key(), e);
            out.writeStartObject().writeStringProperty("error", error).writeEndObject();
            failure = new UncheckedIOException(error, e);
        }
    }
}
