package io.zab.http.internal.http;

import io.zab.embedded.internal.Key;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.eclipse.jetty.util.MultiMap;
import org.eclipse.jetty.util.UrlEncoded;
import org.jspecify.annotations.Nullable;

/** An HTTP request, independent of the server implementation. Immutable. */
public final class Request {
    static final long TIMEOUT_DEFAULT_MILLIS = 5_000;
    private static final long TIMEOUT_MAX_MILLIS = 3_600_000;

    private final String method;
    private final String path;
    private final Map<String, String> query;
    private final Function<String, @Nullable String> headers;
    private final byte[] body;
    private final Duration waited;
    private final Client client;

    /** What the server knows about the sender, apart from its headers. */
    record Client(
            String address,
            boolean loopback,
            boolean secure,
            Gate.@Nullable Token token,
            Function<Key, String> settingNames) {
        Client(String address, boolean loopback, boolean secure, Gate.@Nullable Token token) {
            this(address, loopback, secure, token, Key::flag);
        }
    }

    /** Creates a request whose only headers are its conditions. */
    public Request(
            String method,
            String path,
            Map<String, String> query,
            @Nullable String ifMatch,
            @Nullable String ifNoneMatch,
            byte[] body) {
        this(
                method,
                path,
                query,
                name -> name.equalsIgnoreCase("If-Match")
                        ? ifMatch
                        : name.equalsIgnoreCase("If-None-Match") ? ifNoneMatch : null,
                body,
                Duration.ZERO,
                new Client("unknown", false, false, null));
    }

    Request(
            String method,
            String path,
            Map<String, String> query,
            Function<String, @Nullable String> headers,
            byte[] body,
            Duration waited,
            Client client) {
        this.method = method;
        this.path = path;
        this.query = query;
        this.headers = headers;
        this.body = body;
        this.waited = waited;
        this.client = client;
    }

    /** Returns a copy with a body, for a request that has waited for memory. */
    Request with(byte[] newBody, Duration newWaited) {
        return new Request(method, path, query, headers, newBody, newWaited, client);
    }

    /**
     * Returns a copy with the parameters of a query, which is decoded as a form. In a read, the last of a repeated name
     * wins.
     *
     * @throws IllegalArgumentException if the query is malformed or has too many names, or a write repeats a name
     */
    Request withQuery(String encoded) {
        // Jetty has replaced raw bytes that are not UTF-8, so two keys could look alike.
        if (encoded.indexOf('\uFFFD') >= 0) {
            throw new IllegalArgumentException("The query has raw bytes that are not UTF-8. Percent-encode it");
        }
        MultiMap<String> form = new MultiMap<>();
        try {
            UrlEncoded.decodeUtf8To(encoded, 0, encoded.length(), form::add, false, false, false);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("The query is not percent-encoded UTF-8: " + encoded, e);
        }
        if (form.size() > Bounds.PARAMETERS) {
            throw new IllegalArgumentException("A query may have at most " + Bounds.PARAMETERS + " parameters");
        }
        Map<String, String> parameters = new LinkedHashMap<>();
        form.forEach((name, values) -> {
            if (values.size() > 1 && !name.isEmpty() && !method.equals("GET")) {
                throw new IllegalArgumentException("The parameter \"" + name + "\" is repeated. Give it only once");
            }
            parameters.put(name, values.getLast());
        });
        return new Request(method, path, parameters, headers, body, waited, client);
    }

    /** Returns a copy whose client has proved to have this token. */
    Request withToken(Gate.Token token) {
        return new Request(
                method,
                path,
                query,
                headers,
                body,
                waited,
                new Client(client.address, client.loopback, client.secure, token, client.settingNames));
    }

    /** Returns the name under which the operator of this node would change a setting. */
    public String settingName(Key key) {
        return client.settingNames.apply(key);
    }

    /** Returns the token that the {@link Gate} has accepted; null on a node without tokens. */
    public Gate.@Nullable Token token() {
        return client.token;
    }

    /** Names the client for a log. */
    public String actor() {
        return client.token == null ? client.address : "token " + client.token.fingerprint() + " at " + client.address;
    }

    /** Returns whether this client would be admitted to a route that needs {@link Need#ADMIN}. */
    public boolean mayAdminister() {
        return client.token == null ? AdminGuard.check(this) == null : client.token.administers();
    }

    /** Returns whether the {@link Gate} has found that the client may administer the cluster. */
    public boolean isFromAdministrator() {
        return client.token != null && client.token.administers();
    }

    /** Returns whether the request arrived over HTTPS. */
    public boolean isSecure() {
        return client.secure;
    }

    /** Returns whether the client connected from a loopback address, other than that of Istio's sidecar. */
    public boolean isFromLoopback() {
        return client.loopback;
    }

    /** Returns the method. A {@code HEAD} request appears as {@code GET}, and so does a probe's {@code OPTIONS}. */
    public String method() {
        return method;
    }

    /** Returns the raw, percent-encoded path. */
    public String path() {
        return path;
    }

    /** Returns the decoded query parameters. */
    public Map<String, String> query() {
        return query;
    }

    /** Returns a header, or null. The name is case-insensitive, and repeated headers are joined with commas. */
    public @Nullable String header(String name) {
        return headers.apply(name);
    }

    public @Nullable String ifMatch() {
        return header("If-Match");
    }

    public @Nullable String ifNoneMatch() {
        return header("If-None-Match");
    }

    /** Returns the body, which must not be modified. */
    public byte[] body() {
        return body;
    }

    /** Returns whether the request asks for a local read. */
    public boolean local() {
        return flag("local");
    }

    /**
     * Returns a parameter that is false by default.
     *
     * @throws IllegalArgumentException if it is neither true nor false
     */
    public boolean flag(String name) {
        String value = query.getOrDefault(name, "false");
        if (!value.equals("true") && !value.equals("false")) {
            throw new IllegalArgumentException(
                    name + " is \"" + value + "\"; use " + name + "=true or " + name + "=false");
        }
        return value.equals("true");
    }

    /**
     * Returns the request's timeout, less the time that it has waited for memory, but at least a millisecond.
     *
     * @throws IllegalArgumentException if the parameter is out of range
     */
    public Duration timeout() {
        return Duration.ofMillis(Math.max(1, timeoutMillis() - waited.toMillis()));
    }

    private long timeoutMillis() {
        String timeout = query.get("timeout");
        if (timeout == null) {
            return TIMEOUT_DEFAULT_MILLIS;
        }
        try {
            long millis = Long.parseLong(timeout);
            if (millis >= 1 && millis <= TIMEOUT_MAX_MILLIS) {
                return millis;
            }
        } catch (NumberFormatException _) {
            // Reported below, like a number out of range.
        }
        throw new IllegalArgumentException(
                "timeout is \"" + timeout + "\"; use milliseconds from 1 to " + TIMEOUT_MAX_MILLIS);
    }
}
