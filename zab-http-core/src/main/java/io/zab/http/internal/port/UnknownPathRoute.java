package io.zab.http.internal.port;

import io.zab.http.internal.http.Gate;
import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Routes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The last of a node's routes. It answers 404, and names the part that this node lacks or lists the paths that it has. */
public final class UnknownPathRoute implements Routes {
    private static final List<String> STORE = List.of("/kv", "/dump", "/entries");
    private static final List<String> RECIPES =
            List.of("/locks", "/queues", "/config", "/work", "/holds", "/jobs", "/console");

    private final boolean hasStore;
    private final boolean hasRecipes;

    public UnknownPathRoute(boolean hasStore, boolean hasRecipes) {
        this.hasStore = hasStore;
        this.hasRecipes = hasRecipes;
    }

    @Override
    public CompletableFuture<Response> handle(Request request, Executor threads) {
        String missing = missingPart(request.path());
        return CompletableFuture.completedFuture(
                missing != null
                        ? Response.refused(request, 404, missing)
                        : Response.error(
                                404,
                                "Unknown path " + request.path() + "; use " + (hasStore ? "/kv/{key}, " : "")
                                        + "/status, /members, /leader" + (hasStore ? ", /dump, /entries" : "")
                                        + (hasRecipes ? ", /locks, /queues, /config, /work, /holds, /jobs" : "")
                                        + ", /metrics, /health/live, /health/ready or /health/safe-to-restart"));
    }

    /** Returns a gate that names a missing part too. A gate with tokens answers an unknown path itself. */
    Gate explaining(Gate gate) {
        return (request, table) -> {
            Gate.Decision decision = gate.check(request, table);
            Response rejection = decision.rejection();
            String missing = rejection != null && rejection.status() == 404 ? missingPart(request.path()) : null;
            return missing == null ? decision : Gate.Decision.rejected(Response.refused(request, 404, missing));
        };
    }

    private @Nullable String missingPart(String path) {
        if (!hasStore && isUnder(STORE, path)) {
            return "This node has no key-value store, so put, get and delete do not apply. "
                    + (hasRecipes
                            ? "It runs in an application. For that application's settings, use: zab config"
                            : "It serves ZooKeeper's clients. Use one of those, such as zkCli.sh");
        }
        return !hasRecipes && isUnder(RECIPES, path)
                ? "This node has no locks, queues, jobs or settings. It serves ZooKeeper's clients"
                : null;
    }

    private static boolean isUnder(List<String> roots, String path) {
        return roots.stream().anyMatch(root -> (path + "/").startsWith(root + "/"));
    }
}
