package io.zab.embedded.internal;

import io.zab.ZabNode;
import io.zab.recipes.Coordination;
import io.zab.transport.Transport;
import org.jspecify.annotations.Nullable;

/** A running node, its recipes and its transport, which a standalone node lacks. */
public record ManagedNode(
        ZabNode node, Coordination coordination, @Nullable Transport transport) implements AutoCloseable {
    @Override
    public void close() {
        try {
            node.close();
        } finally {
            if (transport != null) {
                transport.close();
            }
        }
    }
}
