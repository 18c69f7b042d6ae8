package io.zab.http.internal.access;

import io.zab.embedded.internal.Key;
import io.zab.http.internal.http.Gate;
import io.zab.http.internal.http.Need;
import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Route;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How an application's port differs from a server's. Scrapes never need a token or HTTPS. A loopback address earns no
 * right, because a sidecar has one, and so has the application itself when it fetches a URL for its users.
 *
 * @param server the checks of a server with the same settings
 */
record ApplicationGate(Gate server, @Nullable TokenGate tokens, boolean allowPlaintext, boolean allowAnonymous)
        implements Gate {
    @Override
    public Decision check(Request request, List<Route> table) {
        boolean reads = request.method().equals("GET");
        boolean open = reads
                && table.stream().anyMatch(route -> route.need() == Need.NOTHING && route.matches(request.path()));
        boolean confidential = allowPlaintext || request.isSecure() || request.isFromLoopback();
        if ((reads && request.path().equals("/metrics"))
                || (open && request.path().startsWith("/health/"))) {
            // A token is optional here. It adds the reasons and the names that may quote the application's data.
            return new Decision(null, tokens != null && confidential ? tokens.monitor(request) : null);
        }
        if (open || allowAnonymous || (tokens != null && confidential)) {
            return server.check(request, table);
        }
        String reason = tokens == null
                ? "This node has no tokens, so it serves only probes and metrics. Set " + Key.HTTP_TOKENS
                        + " to a file with a line such as: TOKEN read,write,admin"
                : "Without HTTPS, this node accepts tokens only from its own machine. Use an https:// address, which"
                        + " needs " + Key.HTTP_CERT + " and " + Key.HTTP_KEY + ", or set "
                        + Key.HTTP_ALLOW_PLAINTEXT_TOKENS + "=true if a service mesh encrypts the traffic";
        return Decision.rejected(Response.refused(request, 403, reason));
    }
}
