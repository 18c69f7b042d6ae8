package io.zab.embedded.internal;

import io.zab.NodeHealth;
import io.zab.recipes.Coordination;
import org.jspecify.annotations.Nullable;

/** What runs behind {@code Zab} and the starter's beans: a node, or a client of servers. */
public interface Backend extends AutoCloseable {
    Coordination coordination();

    NodeHealth health();

    /** See {@link io.zab.embedded.Zab#startupCheck}. */
    default NodeHealth.Check startupCheck() {
        return health().ready();
    }

    /** Returns why requests cannot be served now, or null. */
    @Nullable
    String outage();

    boolean hasStopped();

    @Override
    void close();
}
