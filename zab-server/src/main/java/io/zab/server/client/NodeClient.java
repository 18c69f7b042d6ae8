package io.zab.server.client;

import io.zab.http.internal.http.Keys;
import io.zab.http.internal.json.JsonReader;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.eclipse.jetty.client.BytesRequestContent;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.http.HttpHeader;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client for the store, usable with any number of nodes. The path of a server's URL is a prefix of every request.
 * It never repeats a request. Thread-safe.
 */
public final class NodeClient {
    private static final byte[] NO_BODY = {};

    private final @Nullable String token;
    private final @Nullable SSLContext trust;
    private @Nullable ClientConnections secure;

    /** Creates a client without a token. */
    public NodeClient() {
        this(null, null);
    }

    /**
     * Creates a client.
     *
     * @param token the bearer token of every request, or null
     * @param trust decides which HTTPS servers to trust; null for the JVM's authorities
     */
    public NodeClient(@Nullable String token, @Nullable SSLContext trust) {
        this.token = token;
        this.trust = trust;
    }

    /** Stops all clients of this process for good. The JVM's exit would wait 300 ms for their selector threads. */
    public static void stopAll() {
        ClientConnections.stopAll();
    }

    public boolean hasToken() {
        return token != null;
    }

    /**
     * An HTTP response.
     *
     * @param prefix the path of the server's URL, without a final slash
     * @param path the rest of the request's path
     * @param status the status code
     * @param etag the {@code ETag} header without quotes, or null
     * @param body the raw body
     */
    public record Answer(
            String prefix,
            String path,
            int status,
            @Nullable String etag,
            byte[] body) {
        /** Returns whether another program than a node has answered. It knows only the routes that the commands use. */
        public boolean isForeign() {
            return Replies.isForeign(this);
        }

        public String text() {
            return new String(body, StandardCharsets.UTF_8);
        }

        /** Returns the body as a JSON object, or an empty map if it is not one. */
        public Map<String, @Nullable Object> json() {
            try {
                return JsonReader.parseObject(text());
            } catch (IllegalArgumentException _) {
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
            if (error == null) {
                return "status " + status;
            }
            return !prefix.isEmpty() && error.toString().startsWith("Unknown path " + prefix + path)
                    ? "The node serves nothing below " + prefix + ". Remove that path from --server, or let the proxy"
                            + " remove it from each request"
                    : error.toString();
        }

        /** Returns whether the node guarantees that the write was not applied and never will be. */
        public boolean notApplied() {
            return "not_applied".equals(json().get("outcome"));
        }

        /** Returns whether the node will go on refusing writes until an operator acts. */
        public boolean isLastingRefusal() {
            return Boolean.TRUE.equals(json().get("lasting"));
        }
    }

    /** Thrown when connecting failed, so the request was not sent. */
    public static final class NotConnectedException extends IOException {
        private static final long serialVersionUID = 1;

        NotConnectedException(URI server, IOException cause) {
            super(server + " cannot be reached: " + why(cause), cause);
        }

        /** Returns whether the cause is a certificate or a scheme, so that trying again would not help. */
        public boolean isMisconfigured() {
            return tlsMistake(getCause()) != null;
        }

        private static @Nullable String tlsMistake(@Nullable Throwable failure) {
            for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
                if (cause instanceof CertificateException) {
                    Throwable root = cause;
                    while (root.getCause() != null) {
                        root = root.getCause();
                    }
                    return "its certificate is not accepted (" + root.getMessage() + "). Give its authority with"
                            + " --ca-file, and use a host that the certificate names";
                }
                if (cause instanceof SSLException
                        && String.valueOf(cause.getMessage()).contains("plaintext connection")) {
                    return "it does not serve HTTPS. Use an http:// address, or start the node with --http-cert";
                }
            }
            return null;
        }

        private static String why(IOException cause) {
            String mistake = tlsMistake(cause);
            if (mistake != null) {
                return mistake;
            }
            if (cause instanceof UnknownHostException) {
                return "unknown host";
            }
            return cause.getMessage() == null
                    ? "connection closed"
                    : cause.getMessage().toLowerCase(Locale.ROOT);
        }
    }

    /** Sends a GET request. */
    public Answer get(URI server, String path, Duration timeout) throws IOException, InterruptedException {
        return send(server, "GET", path, NO_BODY, timeout);
    }

    /**
     * Sets a key.
     *
     * @param headers alternating header names and values; may be empty
     */
    public Answer put(URI server, String key, byte[] value, Duration timeout, String... headers)
            throws IOException, InterruptedException {
        Request request = request(server, "PUT", path(key, timeout), value).headers(fields -> {
            for (int i = 0; i < headers.length; i += 2) {
                fields.add(headers[i], headers[i + 1]);
            }
        });
        return HttpCall.send(server, request, timeout, null);
    }

    /** Removes a key. */
    public Answer delete(URI server, String key, Duration timeout) throws IOException, InterruptedException {
        return send(server, "DELETE", path(key, timeout), NO_BODY, timeout);
    }

    /**
     * Sends any request.
     *
     * @param path the percent-encoded path and query
     * @param timeout how long the node may take to respond
     */
    public Answer send(URI server, String method, String path, byte[] body, Duration timeout)
            throws IOException, InterruptedException {
        return HttpCall.send(server, request(server, method, path, body), timeout, null);
    }

    /**
     * Sends a POST request and writes the body of a 200 response to an existing file, replacing its content.
     *
     * @param timeout how long the node may take to respond; the download may take as long again
     */
    public Answer download(URI server, String path, Path file, Duration timeout)
            throws IOException, InterruptedException {
        try (OutputStream out =
                Files.newOutputStream(file, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            return HttpCall.send(server, request(server, "POST", path, NO_BODY), timeout, out);
        }
    }

    /**
     * Sends a GET request and writes the body of a 200 response to a stream, however long that takes.
     *
     * @param timeout how long the node may take to begin its response
     */
    public Answer stream(URI server, String path, OutputStream out, Duration timeout)
            throws IOException, InterruptedException {
        return HttpCall.stream(server, request(server, "GET", path, NO_BODY), timeout, out);
    }

    static String prefix(URI server) {
        return server.getRawPath().replaceFirst("/+$", "");
    }

    private static String path(String key, Duration timeout) {
        return "/kv/" + Keys.encode(key) + "?timeout=" + timeout.toMillis();
    }

    private synchronized ClientConnections secure() {
        if (secure == null) {
            secure = ClientConnections.secure(trust);
        }
        return secure;
    }

    private Request request(URI server, String method, String path, byte[] body) {
        ClientConnections pool = "https".equals(server.getScheme()) ? secure() : ClientConnections.plain();
        Request request = pool.newRequest(
                method, URI.create(server.getScheme() + "://" + server.getRawAuthority() + prefix(server) + path));
        if (token != null) {
            request.headers(fields -> fields.put(HttpHeader.AUTHORIZATION, "Bearer " + token));
        }
        // As an octet stream, a setting would not get the form of its earlier value.
        return body.length == 0 ? request : request.body(new BytesRequestContent("text/plain", body));
    }
}
