package io.zab.http.internal.http;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;

/**
 * Rejects the parts of a request that its route would ignore, so that a write never loses a condition. Each method
 * throws {@link IllegalArgumentException}, and appends its {@code advice} to the message.
 */
public final class Inputs {
    private Inputs() {}

    /** Rejects all other parameters. */
    public static void requireOnly(Request request, Collection<String> parameters, String advice) {
        for (String name : request.query().keySet()) {
            if (!name.isEmpty() && !parameters.contains(name)) {
                throw new IllegalArgumentException(
                        "Unknown parameter \"" + name + "\"; this route has " + String.join(", ", parameters) + advice);
            }
        }
    }

    /** Rejects the conditions on an entity tag. */
    public static void requireNoTags(Request request, String advice) {
        requireNoHeaders(request, List.of("If-Match", "If-None-Match"), advice);
    }

    static void requireNoHeaders(Request request, List<String> headers, String advice) {
        for (String name : headers) {
            if (request.header(name) != null) {
                throw new IllegalArgumentException("This route does not support the header " + name + advice);
            }
        }
    }

    /** Rejects a body, except the empty JSON object that some libraries send with every POST. */
    public static void requireNoBody(Request request) {
        String body = new String(request.body(), StandardCharsets.ISO_8859_1).strip();
        if (!body.isEmpty() && !body.equals("{}")) {
            throw new IllegalArgumentException("This route takes no body. Give its parameters in the query");
        }
    }
}
