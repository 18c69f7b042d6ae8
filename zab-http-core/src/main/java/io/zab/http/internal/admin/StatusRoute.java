package io.zab.http.internal.admin;

import io.zab.PeerId;
import io.zab.ZabNode;
import io.zab.http.internal.http.Need;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Routes;
import io.zab.http.internal.json.Json;
import io.zab.transport.netty.SecurityStatus;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves {@code /status}: the node's status, the security of its links, and the members. */
public final class StatusRoute {
    private StatusRoute() {}

    public static Routes of(ZabNode node, Supplier<SecurityStatus> security) {
        return of(node, security, Map::of);
    }

    /** Returns the route with the member {@code api}, which describes the security of the HTTP API. */
    public static Routes of(
            ZabNode node, @Nullable Supplier<SecurityStatus> security, Supplier<Map<String, @Nullable Object>> api) {
        return Routes.get("/status", Need.READ_OR_ADMIN, _ -> {
            Map<String, @Nullable Object> status = StatusJson.of(node.status());
            status.put("clusterId", node.admin().clusterId());
            status.put("incomplete", node.admin().incompleteReason());
            status.put("storageProblem", node.admin().storageProblem());
            status.put("pendingUpgrade", node.admin().pendingUpgrade());
            status.put("replicas", ReplicasRoute.json(node.admin().lastComparison()));
            status.put("security", security == null ? null : json(security.get()));
            status.put("api", api.get());
            status.put("members", MembersRoute.json(node.admin().members()));
            return Response.json(200, status);
        });
    }

    private static Map<String, @Nullable Object> json(SecurityStatus security) {
        return Json.object(
                "tlsEnabled", security.tlsEnabled(),
                "plaintextAllowed", security.plaintextAllowed(),
                "plaintextLinks",
                        security.plaintextLinks().stream().map(PeerId::value).toList(),
                "certificateExpiry", security.certificateExpiry(),
                "lastReloadError", security.lastReloadError());
    }
}
