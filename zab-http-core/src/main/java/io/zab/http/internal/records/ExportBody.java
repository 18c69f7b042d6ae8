package io.zab.http.internal.records;

import io.zab.http.internal.http.Response;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The response of an export. Its state stays in the heap until it ends, so it ends for a client that only trickles. The server's
 * idle timeout ends it for one that has stopped.
 */
final class ExportBody implements Response.Body, Iterator<byte[]> {
    private static final long GRACE_SECONDS = 600;
    private static final long BYTES_PER_SECOND_MIN = 10_000;

    private final Iterator<byte[]> lines;
    private final LongSupplier nanos;
    private final long startNanos;
    private final ExportPace pace;
    private long sentBytes;

    /** @param applied see {@link ExportPace} */
    ExportBody(Iterator<byte[]> lines, LongSupplier nanos, Supplier<?> applied) {
        this.lines = lines;
        this.nanos = nanos;
        this.startNanos = nanos.getAsLong();
        this.pace = new ExportPace(applied, startNanos);
    }

    @Override
    public long length() {
        return 0;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        while (hasNext()) {
            out.write(next());
        }
    }

    @Override
    public Iterator<byte[]> parts() {
        return this;
    }

    @Override
    public boolean hasNext() {
        return lines.hasNext();
    }

    @Override
    public byte[] next() {
        long began = nanos.getAsLong();
        long seconds = TimeUnit.NANOSECONDS.toSeconds(began - startNanos);
        if (seconds > GRACE_SECONDS + sentBytes / BYTES_PER_SECOND_MIN) {
            throw new UncheckedIOException(new IOException("the client reads the export too slowly"));
        }
        byte[] part = lines.next();
        sentBytes += part.length;
        LockSupport.parkNanos(this, pace.restNanos(began, nanos.getAsLong()));
        return part;
    }
}
