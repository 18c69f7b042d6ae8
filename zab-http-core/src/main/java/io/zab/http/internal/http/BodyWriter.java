package io.zab.http.internal.http;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.concurrent.Executor;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.IteratingCallback;

/**
 * Writes a response's body without blocking. It writes slices, because the JDK keeps a per-thread off-heap buffer as
 * large as the largest write.
 */
final class BodyWriter extends IteratingCallback {
    /** A client that keeps up would otherwise hold a thread for a whole export, and a few would starve the probes. */
    private static final int BYTES_PER_TURN = 512 << 10;

    private final Response response;
    private final Iterator<byte[]> parts;
    private final BodyProgress progress;
    private final Executor threads;
    private final Callback done;
    private byte[] part = {};
    private int offset;
    private int bytesInTurn;
    private boolean last;

    BodyWriter(Response response, Iterator<byte[]> parts, BodyProgress progress, Executor threads, Callback done) {
        this.response = response;
        this.parts = parts;
        this.progress = progress;
        this.threads = threads;
        this.done = done;
    }

    @Override
    protected Action process() {
        if (last) {
            return Action.SUCCEEDED;
        } else if (bytesInTurn >= BYTES_PER_TURN) {
            bytesInTurn = 0;
            threads.execute(this::succeeded);
            return Action.SCHEDULED;
        }
        if (offset == part.length && parts.hasNext()) {
            part = parts.next();
            offset = 0;
        }
        int length = Math.min(Bounds.SLICE_BYTES, part.length - offset);
        ByteBuffer slice = ByteBuffer.wrap(part, offset, length);
        offset += length;
        bytesInTurn += length;
        last = offset == part.length && !parts.hasNext();
        progress.advance(length);
        response.write(last, slice, this);
        return Action.SCHEDULED;
    }

    @Override
    protected void onCompleteSuccess() {
        done.succeeded();
    }

    @Override
    protected void onCompleteFailure(Throwable cause) {
        done.failed(cause);
    }
}
