package io.zab.http.internal.http;

import io.zab.embedded.internal.Key;
import org.jspecify.annotations.Nullable;

/**
 * Restricts the routes that administer the cluster to the holders of a token with that right. On a node without
 * tokens, it restricts them to programs on the node's own machine, even if it serves its data to others.
 */
final class AdminGuard {
    private AdminGuard() {}

    /** Returns the 403 response for a request that may not administer the cluster, or null if it may. */
    static @Nullable Response check(Request request) {
        if (request.isFromAdministrator()) {
            // A browser never adds a bearer token by itself, so another site cannot have sent this request.
            return null;
        }
        if (!LocalGate.isDirect(request)) {
            return Response.error(
                    403,
                    "This route accepts only direct connections from a loopback address. Run the command on the node's"
                            + " machine, with a server address such as 127.0.0.1:8081. The host of its "
                            + request.settingName(Key.HTTP_ADDRESS) + " must"
                            + " be a loopback address or 0.0.0.0. To administer it from other machines, start it with "
                            + request.settingName(Key.HTTP_TOKENS));
        }
        String host = request.header("Host");
        if (host == null || !LocalGate.isLocal(host)) {
            return Response.error(403, "The Host header of this route must be localhost, 127.0.0.1 or [::1]");
        }
        return isCrossOrigin(request, (request.isSecure() ? "https://" : "http://") + host)
                ? Response.error(403, "This route does not accept requests from other web sites")
                : null;
    }

    /** A request with neither header comes from a program, or is a GET whose response another site cannot read. */
    private static boolean isCrossOrigin(Request request, String ownOrigin) {
        String origin = request.header("Origin");
        String site = request.header("Sec-Fetch-Site");
        return (origin != null && !origin.equalsIgnoreCase(ownOrigin))
                || (site != null && !site.equals("same-origin") && !site.equals("none"));
    }
}
