package io.zab.examples.kv;

import io.zab.examples.json.JsonReader;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** An HTTP client for the store, usable with any number of nodes. Thread-safe. */
public final class KvClient {
    /** How much longer than the request's timeout to wait for the node's response. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(2))
            .build();

    /**
     * An HTTP response.
     *
     * @param status the status code
     * @param etag the {@code ETag} header without quotes, or null
     * @param body the raw body
     */
    public record Answer(int status, @Nullable String etag, byte[] body) {
        public String text() {
            return new String(body, StandardCharsets.UTF_8);
        }

        /** Returns the body as a JSON object, or an empty map if it is not one. */
        public Map<String, @Nullable Object> json() {
            try {
                return JsonReader.parseObject(text());
            } catch (IllegalArgumentException e) {
                return Map.of();
            }
        }

        /** Returns the objects in an array member of the body; empty if there is no such member. */
        public List<Map<?, ?>> objects(String member) {
            return json().get(member) instanceof List<?> list
                    ? list.stream()
                            .<Map<?, ?>>map(element -> (Map<?, ?>) element)
                            .toList()
                    : List.of();
        }

        /** Returns the node's error message, or the status code if there is none. */
        public String error() {
            Object error = json().get("error");
            return error == null ? "status " + status : error.toString();
        }

        /** Returns whether the node guarantees that the write was not applied and never will be. */
        public boolean notApplied() {
            return "not_applied".equals(json().get("outcome"));
        }
    }

    /** Thrown when connecting failed, so the request was not sent. */
    public static final class NotConnectedException extends IOException {
        private static final long serialVersionUID = 1;

        NotConnectedException(URI server, IOException cause) {
            super(server + " cannot be reached: " + why(cause), cause);
        }

        private static String why(IOException cause) {
            for (Throwable each = cause; each != null; each = each.getCause()) {
                if (each instanceof UnresolvedAddressException) {
                    return "unknown host";
                }
            }
            return cause.getMessage() == null ? "connection refused" : cause.getMessage();
        }
    }

    /** Sends a GET request. */
    public Answer get(URI server, String path, Duration timeout) throws IOException, InterruptedException {
        return send(server, HttpRequest.newBuilder(server.resolve(path)).GET(), timeout);
    }

    /**
     * Sets a key.
     *
     * @param headers alternating header names and values; may be empty
     */
    public Answer put(URI server, String key, byte[] value, Duration timeout, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri(server, key, timeout)).PUT(HttpRequest.BodyPublishers.ofByteArray(value));
        return send(server, headers.length == 0 ? request : request.headers(headers), timeout);
    }

    /** Removes a key. */
    public Answer delete(URI server, String key, Duration timeout) throws IOException, InterruptedException {
        return send(server, HttpRequest.newBuilder(uri(server, key, timeout)).DELETE(), timeout);
    }

    /**
     * Sends any request.
     *
     * @param path the percent-encoded path and query
     * @param timeout how long the node may take to respond
     */
    public Answer send(URI server, String method, String path, byte[] body, Duration timeout)
            throws IOException, InterruptedException {
        HttpRequest.BodyPublisher content =
                body.length == 0 ? HttpRequest.BodyPublishers.noBody() : HttpRequest.BodyPublishers.ofByteArray(body);
        return send(server, HttpRequest.newBuilder(server.resolve(path)).method(method, content), timeout);
    }

    /**
     * Sends a POST request and writes the body of a 200 response to an existing file, replacing its content.
     *
     * @param timeout how long the node may take to respond; the download may take as long again
     */
    public Answer download(URI server, String path, Path file, Duration timeout)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(server.resolve(path))
                .POST(HttpRequest.BodyPublishers.noBody())
                .timeout(timeout.plus(GRACE))
                .build();
        CompletableFuture<HttpResponse<byte[]>> pending = http.sendAsync(
                request,
                head -> head.statusCode() != 200
                        ? BodySubscribers.ofByteArray()
                        : BodySubscribers.mapping(
                                BodySubscribers.ofFile(
                                        file, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING),
                                written -> new byte[0]));
        try {
            HttpResponse<byte[]> response =
                    pending.get(timeout.multipliedBy(2).plus(GRACE).toMillis(), TimeUnit.MILLISECONDS);
            return new Answer(response.statusCode(), null, response.body());
        } catch (TimeoutException e) {
            throw new IOException("the download did not finish in time", e);
        } catch (ExecutionException e) {
            IOException cause = e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
            throw cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException
                    ? new NotConnectedException(server, cause)
                    : cause;
        } finally {
            pending.cancel(true);
        }
    }

    private static URI uri(URI server, String key, Duration timeout) {
        return server.resolve("/kv/" + Keys.encode(key) + "?timeout=" + timeout.toMillis());
    }

    private Answer send(URI server, HttpRequest.Builder request, Duration timeout)
            throws IOException, InterruptedException {
        HttpResponse<byte[]> response;
        try {
            response = http.send(request.timeout(timeout.plus(GRACE)).build(), HttpResponse.BodyHandlers.ofByteArray());
        } catch (ConnectException | HttpConnectTimeoutException e) {
            throw new NotConnectedException(server, e);
        }
        String etag = response.headers()
                .firstValue("ETag")
                .map(quoted -> quoted.replace("\"", ""))
                .orElse(null);
        return new Answer(response.statusCode(), etag, response.body());
    }
}
