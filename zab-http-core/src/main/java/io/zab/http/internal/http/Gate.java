package io.zab.http.internal.http;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides whether a request may reach the routes. It runs before the body is read or any memory is reserved. */
@FunctionalInterface
public interface Gate {
    /** Admits every request. */
    Gate OPEN = (_, _) -> Decision.ADMITTED;

    /**
     * The result of a check.
     *
     * @param rejection the response, or null if the request is admitted
     * @param token the token that the client has proved to have, or null
     */
    record Decision(@Nullable Response rejection, @Nullable Token token) {
        public static final Decision ADMITTED = new Decision(null, null);

        public static Decision rejected(Response rejection) {
            return new Decision(rejection, null);
        }
    }

    /** @param fingerprint identifies the token in logs */
    record Token(String fingerprint, boolean reads, boolean writes, boolean administers) {}

    /** Checks a request that has no body yet against the served routes, without blocking. */
    Decision check(Request request, List<Route> table);
}
