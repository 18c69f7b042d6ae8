package io.zab.examples.kv;

import io.zab.PeerId;
import io.zab.ZabNode;
import io.zab.examples.json.Json;
import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.SecurityStatus;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Serves {@code /status} with the keys {@code security}, which describes the node's links, and {@code members}. */
public final class SecureStatus {
    private SecureStatus() {}

    /** Returns the route. It replaces the store's own {@code /status}, which knows no transport. */
    public static Routes route(ZabNode node, NettyTransport transport) {
        return Routes.get("/status", request -> {
            Map<String, @Nullable Object> status = StatusJson.of(node.status());
            status.put("security", json(transport.security()));
            status.put("members", MembersRoute.json(node.admin().members()));
            return KvReply.json(200, status);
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
