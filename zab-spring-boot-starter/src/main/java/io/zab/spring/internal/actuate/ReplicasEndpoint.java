package io.zab.spring.internal.actuate;

import io.zab.PeerId;
import io.zab.ZabNode;
import io.zab.embedded.internal.admin.ClusterOperations;
import io.zab.embedded.internal.admin.ClusterOperations.Compared;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/** Compares the replicas, and repairs one. */
@WebEndpoint(id = "zabreplicas", defaultAccess = Access.NONE)
public final class ReplicasEndpoint {
    /** The property that must allow repairs. The default access of all endpoints does not. */
    public static final String ACCESS = "management.endpoint.zabreplicas.access";

    private final ZabNode node;
    private final boolean mayRepair;

    public ReplicasEndpoint(ZabNode node, boolean mayRepair) {
        this.mayRepair = mayRepair;
        this.node = node;
    }

    /** Compares the replicas, after copying the state of node {@code from} to node {@code repair} if these are given. */
    @WriteOperation
    public WebEndpointResponse<Map<String, Object>> compare(
            SecurityContext security,
            @Nullable Integer repair,
            @Nullable Integer from,
            @Nullable Boolean force,
            @Nullable Duration timeout) {
        if (repair != null && !mayRepair) {
            return new WebEndpointResponse<>(Map.of("error", "A repair needs " + ACCESS + "=unrestricted"), 403);
        }
        return Responses.await(
                timeout,
                deadline -> start(
                                new ClusterOperations(node, Responses.actor(security)),
                                repair,
                                from,
                                Boolean.TRUE.equals(force),
                                deadline)
                        .thenApply(compared -> Map.of(
                                "differences", compared.result().differences().size(), "summary", compared.summary())));
    }

    private static CompletableFuture<Compared> start(
            ClusterOperations operations,
            @Nullable Integer repair,
            @Nullable Integer from,
            boolean force,
            Duration deadline) {
        if (repair == null && from == null && !force) {
            return operations.compare(deadline);
        }
        if (repair == null || from == null) {
            throw new IllegalArgumentException("A repair needs two node ids, as in {\"repair\": 3, \"from\": 1}");
        }
        return operations.repair(PeerId.of(repair), PeerId.of(from), force, deadline);
    }
}
