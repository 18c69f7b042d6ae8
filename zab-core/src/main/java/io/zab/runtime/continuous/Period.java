package io.zab.runtime.continuous;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.ConfigurationEntry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A full backup, and the copied log that follows it without a gap. Immutable. */
public final class Period {
    /** The consecutive batches of one file that start at {@code offset}, after the record {@code after}. */
    record Span(LogFile file, long offset, long bytes, Zxid after) {}

    private final Path backup;
    private final Position start;
    private final Position end;
    private final List<Span> spans;
    private final List<ConfigurationEntry> configurations;

    Period(Path backup, Position start, Position end, List<Span> spans, List<ConfigurationEntry> configurations) {
        this.configurations = List.copyOf(configurations);
        this.backup = backup;
        this.start = start;
        this.end = end;
        this.spans = List.copyOf(spans);
    }

    public Path backup() {
        return backup;
    }

    /** Returns the backup's position. If its time is unknown, it has that of the next record. */
    public Position start() {
        return start;
    }

    /** Returns the last record, which may be inside the last batch. */
    public Position end() {
        return end;
    }

    /** Returns the configurations of the backup and of the log, oldest first. */
    public List<ConfigurationEntry> configurations() {
        return configurations;
    }

    public long logBytes() {
        return spans.stream().mapToLong(Span::bytes).sum();
    }

    /** Returns the encoded layouts that wrote the log, oldest first. */
    public List<byte[]> readLayouts() throws IOException {
        List<byte[]> layouts = new ArrayList<>();
        for (Span span : spans) {
            layouts.add(span.file().readLayouts());
        }
        return layouts;
    }

    public Cursor openLog() {
        return new Cursor(spans.iterator());
    }

    @Override
    public String toString() {
        return spans.isEmpty() ? "only " + start : start + " to " + end;
    }

    /** Reads the batches again, and verifies them again. */
    public static final class Cursor implements Closeable {
        private final Iterator<Span> spans;
        private @Nullable Span span;
        private @Nullable LogReader reader;

        private Cursor(Iterator<Span> spans) {
            this.spans = spans;
        }

        /** Returns null after the last batch. */
        public @Nullable Batch next() throws IOException {
            if (span == null || reader == null || reader.offset() == span.offset() + span.bytes()) {
                close();
                if (!spans.hasNext()) {
                    return null;
                }
                span = spans.next();
                reader = new LogReader(span.file().path(), span.offset(), span.after());
            }
            Batch batch = reader.next();
            if (batch == null) {
                throw new IOException(
                        span.file().path() + " has changed while it was read, at byte " + reader.offset());
            }
            return batch;
        }

        @Override
        public void close() throws IOException {
            if (reader != null) {
                reader.close();
                reader = null;
            }
        }
    }
}
