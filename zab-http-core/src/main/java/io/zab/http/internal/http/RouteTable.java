package io.zab.http.internal.http;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Routes that are served from their {@link #table}, so that no handler runs without the check of its rights. */
public interface RouteTable extends Routes {
    @Override
    List<Route> table();

    @Override
    default @Nullable CompletableFuture<Response> handle(Request request, Executor threads) {
        List<String> allowed = new ArrayList<>();
        for (Route route : table()) {
            if (!route.matches(request.path())) {
                continue;
            }
            if (route.method().equals(request.method())) {
                Response rejection = route.need() == Need.ADMIN
                        ? AdminGuard.check(request)
                        : BrowserGuard.check(request, route.need());
                return rejection == null
                        ? route.handler().apply(request, threads)
                        : CompletableFuture.completedFuture(rejection);
            }
            allowed.add(route.method());
        }
        return allowed.isEmpty()
                ? null
                : CompletableFuture.completedFuture(Response.wrongMethod(request.method(), String.join(", ", allowed)));
    }
}
