package io.zab.examples.kv;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP request, independent of the server implementation.
 *
 * @param method the method, in upper case
 * @param path the raw, percent-encoded path
 * @param query the query parameters; the last of a repeated name wins
 * @param ifMatch the {@code If-Match} header, or null
 * @param ifNoneMatch the {@code If-None-Match} header, or null
 * @param body the body, truncated to one byte more than the maximum value length
 */
public record KvRequest(
        String method,
        String path,
        Map<String, String> query,
        @Nullable String ifMatch,
        @Nullable String ifNoneMatch,
        byte[] body) {
    private static final long TIMEOUT_DEFAULT_MILLIS = 5_000;
    private static final long TIMEOUT_MAX_MILLIS = 3_600_000;

    static Map<String, String> parseQuery(@Nullable String query) {
        Map<String, String> parameters = new LinkedHashMap<>();
        for (String parameter : query == null ? new String[0] : query.split("&", -1)) {
            int equals = parameter.indexOf('=');
            parameters.put(
                    equals < 0 ? parameter : parameter.substring(0, equals),
                    equals < 0 ? "" : parameter.substring(equals + 1));
        }
        return parameters;
    }

    /** Returns whether the request asks for a local read. */
    boolean local() {
        String local = query.getOrDefault("local", "false");
        if (!local.equals("true") && !local.equals("false")) {
            throw new IllegalArgumentException("local is \"" + local + "\"; use local=true or local=false");
        }
        return local.equals("true");
    }

    /**
     * Returns the request's deadline.
     *
     * @throws IllegalArgumentException if the parameter is out of range
     */
    public Duration timeout() {
        String timeout = query.get("timeout");
        if (timeout == null) {
            return Duration.ofMillis(TIMEOUT_DEFAULT_MILLIS);
        }
        try {
            long millis = Long.parseLong(timeout);
            if (millis >= 1 && millis <= TIMEOUT_MAX_MILLIS) {
                return Duration.ofMillis(millis);
            }
        } catch (NumberFormatException e) {
            // Reported below, like a number out of range.
        }
        throw new IllegalArgumentException(
                "timeout is \"" + timeout + "\"; use milliseconds from 1 to " + TIMEOUT_MAX_MILLIS);
    }
}
