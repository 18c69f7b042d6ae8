package io.zab.examples.tools.demo;

import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Routes;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Rejects requests from other web sites, and leaves the rest to the routes after it. Listening on loopback is not
 * enough, because a visitor's browser sends requests there for any site. The {@code Host} check stops a site whose name
 * resolves to 127.0.0.1, and the origin checks stop all others.
 */
final class LoopbackGuard implements Routes {
    private final IntSupplier ownPort;

    LoopbackGuard(IntSupplier ownPort) {
        this.ownPort = ownPort;
    }

    @Override
    public @Nullable CompletableFuture<Response> handle(Request request, Executor threads) {
        int port = ownPort.getAsInt();
        String host = String.valueOf(request.header("Host")).toLowerCase(Locale.ROOT);
        String suffix = port == 80 && !host.contains(":") ? "" : ":" + port;
        if (!List.of("127.0.0.1" + suffix, "localhost" + suffix).contains(host)) {
            return reject("The Host header does not name the demo. Open http://127.0.0.1:" + port + "/");
        }
        return isCrossOrigin(request, "http://" + host)
                ? reject("The demo accepts requests only from its own page")
                : null;
    }

    private static CompletableFuture<Response> reject(String why) {
        return CompletableFuture.completedFuture(Response.error(403, why));
    }

    /** A browser sends {@code Origin} with every POST. A request with neither header comes from a local program. */
    private static boolean isCrossOrigin(Request request, String ownOrigin) {
        String origin = request.header("Origin");
        if (origin != null && !origin.equals(ownOrigin)) {
            return true;
        }
        // Another site may link to the page.
        boolean opensPage = request.method().equals("GET")
                && request.path().equals("/")
                && "document".equals(request.header("Sec-Fetch-Dest"));
        String site = request.header("Sec-Fetch-Site");
        return site != null && !site.equals("same-origin") && !site.equals("none") && !opensPage;
    }

    @Override
    public int bodyBytesMax(String path) {
        return 1_024;
    }
}
