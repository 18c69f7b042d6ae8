package io.zab.zookeeper.internal.connection;

import io.zab.concurrent.RelayedLogger;
import org.slf4j.Logger;

/** The logger of the server. It has the entry class's name, by which users configure it. */
public final class ServerLog {
    public static final Logger LOG = RelayedLogger.of("io.zab.zookeeper.ZkServer");

    private ServerLog() {}
}
