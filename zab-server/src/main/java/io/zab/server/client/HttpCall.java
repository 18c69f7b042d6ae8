package io.zab.server.client;

import io.zab.http.internal.http.HttpServer;
import io.zab.server.client.NodeClient.Answer;
import io.zab.server.client.NodeClient.NotConnectedException;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLHandshakeException;
import org.eclipse.jetty.client.HttpResponseException;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.client.Response;
import org.eclipse.jetty.client.Result;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.util.BufferUtil;
import org.jspecify.annotations.Nullable;

/** One request of a {@link NodeClient}. It is sent at most once, and a failure tells whether it may have been sent. */
final class HttpCall implements Response.Listener {
    /** How much longer than the request's timeout to wait for the node's response. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    private final String prefix;
    private final @Nullable OutputStream download;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private final CompletableFuture<Answer> answer = new CompletableFuture<>();
    private volatile boolean begun;

    private HttpCall(String prefix, @Nullable OutputStream download) {
        this.prefix = prefix;
        this.download = download;
    }

    /**
     * Sends a request and waits for the whole response.
     *
     * @param timeout how long the node may take to respond; the body may take as long again
     * @param download receives the body of a 200 response in place of the answer, unless it is null
     * @throws NotConnectedException if no byte of the request was sent
     */
    static Answer send(URI server, Request request, Duration timeout, @Nullable OutputStream download)
            throws IOException, InterruptedException {
        request.idleTimeout(timeout.plus(GRACE).toMillis(), TimeUnit.MILLISECONDS)
                .timeout(timeout.multipliedBy(2).plus(GRACE).toMillis(), TimeUnit.MILLISECONDS);
        return await(server, request, download);
    }

    /** Like {@link #send}, but the body may take any time, and may pause for as long as a node waits for its reader. */
    static Answer stream(URI server, Request request, Duration timeout, OutputStream out)
            throws IOException, InterruptedException {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        var _ = answered.orTimeout(timeout.plus(GRACE).toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(request::abort);
        request.idleTimeout(timeout.plus(GRACE).toMillis() + HttpServer.IDLE_MILLIS, TimeUnit.MILLISECONDS)
                .onResponseBegin(_ -> answered.complete(true));
        return await(server, request, out);
    }

    private static Answer await(URI server, Request request, @Nullable OutputStream download)
            throws IOException, InterruptedException {
        HttpCall call = new HttpCall(NodeClient.prefix(server), download);
        request.onRequestBegin(_ -> call.begun = true).send(call);
        try {
            return call.answer.get();
        } catch (InterruptedException e) {
            var _ = request.abort(e);
            throw e;
        } catch (ExecutionException e) {
            IOException failure = describe(e.getCause());
            // Jetty begins a request before the TLS handshake, but sends none of it until that has succeeded.
            Throwable handshake = Handshakes.failureOf(request, failure);
            if (handshake != null) {
                throw new NotConnectedException(server, describe(handshake));
            }
            throw call.begun && !(failure instanceof SSLHandshakeException)
                    ? failure
                    : new NotConnectedException(server, failure);
        }
    }

    /** Replaces those of Jetty's messages that dump the state of the connection. */
    private static IOException describe(@Nullable Throwable cause) {
        if (cause instanceof TimeoutException) {
            return new IOException("request timed out", cause);
        }
        if (cause instanceof EOFException || cause instanceof HttpResponseException) {
            return new IOException("the connection ended without a complete HTTP response", cause);
        }
        return cause instanceof IOException io ? io : new IOException(cause);
    }

    @Override
    public void onContent(Response response, ByteBuffer content) {
        try {
            BufferUtil.writeTo(content, download != null && response.getStatus() == 200 ? download : body);
        } catch (IOException e) {
            var _ = response.abort(e);
        }
    }

    @Override
    public void onComplete(Result result) {
        // A node may reject a request before it has read the body, so only the response decides.
        if (result.getResponseFailure() != null) {
            answer.completeExceptionally(result.getResponseFailure());
            return;
        }
        Response response = result.getResponse();
        String etag = response.getHeaders().get(HttpHeader.ETAG);
        answer.complete(new Answer(
                prefix,
                result.getRequest().getPath().substring(prefix.length()),
                response.getStatus(),
                etag == null ? null : etag.replace("\"", ""),
                body.toByteArray()));
    }
}
