package io.zab.http.internal.http;

import io.zab.embedded.internal.Key;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps other web sites from using a node without tokens through a visitor's browser. Programs send none of the headers
 * that it rejects.
 *
 * <p>A site can make its own name resolve to the node (DNS rebinding), and then has the same origin. It cannot do that
 * with an IP address, {@code localhost} or HTTPS, so a browser must use one of those. Every write by a browser has an
 * {@code Origin}. A read over plain HTTP has only headers that some browsers let a script change, so only tokens and
 * {@link LocalGate} keep data secret.
 */
final class BrowserGuard {
    private static final Pattern FIXED_ORIGIN = Pattern.compile(
            "(?i)https://.*|http://(localhost|[0-9]{1,3}(\\.[0-9]{1,3}){3}|\\[[0-9a-f:.]+])(:[0-9]{1,5})?");

    private BrowserGuard() {}

    /** Returns the 403 response for a request that another site may have sent, or null. */
    static @Nullable Response check(Request request, Need need) {
        if (need == Need.NOTHING || LocalGate.MONITORING.contains(request.path()) || request.token() != null) {
            return null;
        }
        String own = (request.isSecure() ? "https://" : "http://") + request.header("Host");
        String origin = request.header("Origin");
        // Browsers send this header only to HTTPS and loopback. Unlike Host, it passes a proxy unchanged.
        String site = request.header("Sec-Fetch-Site");
        boolean foreign = site == null
                ? origin != null && !origin.equalsIgnoreCase(own)
                : !site.equals("same-origin") && !site.equals("none");
        if (foreign) {
            return Response.refused(request, 403, "This route does not accept requests from other web sites");
        }
        String page = origin == null && site == null && isBrowser(request) ? own : origin;
        return page == null
                        || request.path().startsWith("/live/")
                        || FIXED_ORIGIN.matcher(page).matches()
                ? null
                : Response.refused(
                        request,
                        403,
                        "A browser must reach this node by its IP address, as localhost or with HTTPS."
                                + " To use a host name, start the node with " + request.settingName(Key.HTTP_TOKENS));
    }

    /** PowerShell also calls itself Mozilla, and Node.js also sends a language, but neither does both. */
    private static boolean isBrowser(Request request) {
        return String.valueOf(request.header("User-Agent")).startsWith("Mozilla/")
                && request.header("Accept-Language") != null;
    }
}
