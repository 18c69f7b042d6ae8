package io.zab.recipes.internal.node.gateway;

import io.zab.PeerId;
import java.time.Instant;

/**
 * A client that is attached to this server.
 *
 * @param label stands for the client in holders, runs and authors
 * @param token the {@linkplain Rights#name name} of its token
 * @param description the client's own text; see {@code ClientSettings}
 * @param claims the number of its holds, waits, deliveries, workers and runners
 */
public record ClientInfo(
        int id,
        PeerId label,
        String token,
        String application,
        String namespace,
        String address,
        String description,
        Instant connectedAt,
        int claims,
        int subscriptions) {}
