package io.zab.zookeeper.internal.connection;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The logger of the server. It has the entry class's name, by which users configure it. */
public final class ServerLog {
    public static final Logger LOG = LoggerFactory.getLogger("io.zab.zookeeper.ZkServer");

    private ServerLog() {}
}
