package io.zab.examples.kv;

import io.zab.ZabNode;
import io.zab.examples.UnknownPathRoute;
import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.SecurityStatus;

/** The routes of a node that has the key-value store, but no recipes and no TCP transport. */
public final class StoreRoutes {
    private static final SecurityStatus PLAINTEXT = plaintext();

    private StoreRoutes() {}

    public static Routes of(ZabNode node, KvStore store) {
        return SecureStatus.of(node, () -> PLAINTEXT)
                .or(HealthRoutes.of(node))
                .or(new KvApi(node, store))
                .or(new UnknownPathRoute());
    }

    private static SecurityStatus plaintext() {
        try (NettyTransport transport = NettyTransport.builder().build()) {
            return transport.security();
        }
    }
}
