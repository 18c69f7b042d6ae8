package io.zab.http.internal.http;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;

/**
 * Reads a request's body without blocking. Once more than {@link Bounds#UNCOUNTED_BYTES} have arrived, it reserves
 * memory for the whole body. Reserving piece by piece could deadlock, with every upload half done.
 */
final class BodyReader {
    /** The body is longer than the route allows. */
    static final class TooLargeException extends Exception {
        private static final long serialVersionUID = 1;
    }

    private final Request request;
    private final BodyProgress progress;
    private final Duration limit;
    private final int bytesMax;
    private final LongFunction<CompletableFuture<Void>> reserve;
    private final CompletableFuture<byte[]> body = new CompletableFuture<>();
    private byte[] buffer = {};
    private int size;
    private boolean reserved;

    /** Creates a reader. {@code reserve} waits for a number of bytes, and completes on one of Jetty's threads. */
    BodyReader(
            Request request,
            BodyProgress progress,
            Duration limit,
            int bytesMax,
            LongFunction<CompletableFuture<Void>> reserve) {
        this.request = request;
        this.progress = progress;
        this.limit = limit;
        this.bytesMax = bytesMax;
        this.reserve = reserve;
    }

    /** Returns the body. The future fails if the body is too large, no memory becomes free or the connection fails. */
    CompletableFuture<byte[]> read() {
        if (request.getLength() > bytesMax) {
            fail(new TooLargeException());
        } else {
            resume();
        }
        return body;
    }

    private void resume() {
        progress.start(limit);
        readAvailable();
    }

    private void readAvailable() {
        while (reserved || size <= Bounds.UNCOUNTED_BYTES) {
            Content.Chunk chunk = request.read();
            if (chunk == null) {
                request.demand(this::readAvailable);
                return;
            }
            if (Content.Chunk.isFailure(chunk)) {
                fail(chunk.getFailure());
                return;
            }
            boolean fits = append(chunk);
            boolean last = chunk.isLast();
            chunk.release();
            if (!fits) {
                fail(new TooLargeException());
                return;
            }
            if (last) {
                progress.stop();
                body.complete(size == buffer.length ? buffer : Arrays.copyOf(buffer, size));
                return;
            }
        }
        progress.stop();
        var _ = reserve.apply(expectedBytes()).whenComplete((_, timeout) -> {
            if (timeout == null) {
                reserved = true;
                resume();
            } else {
                fail(timeout);
            }
        });
    }

    private int expectedBytes() {
        return request.getLength() < 0 ? bytesMax : (int) request.getLength();
    }

    private boolean append(Content.Chunk chunk) {
        int length = chunk.remaining();
        if (length > bytesMax - size) {
            return false;
        }
        if (size + length > buffer.length) {
            int wanted = reserved && request.getLength() >= 0 ? expectedBytes() : 2 * size + length;
            buffer = Arrays.copyOf(buffer, Math.min(wanted, expectedBytes()));
        }
        chunk.getByteBuffer().get(buffer, size, length);
        size += length;
        progress.advance(length);
        return true;
    }

    private void fail(Throwable cause) {
        progress.stop();
        body.completeExceptionally(cause);
    }
}
