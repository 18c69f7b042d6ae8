package io.zab.zookeeper.internal.connection;

import io.zab.concurrent.RelayedLogger;
import io.zab.zookeeper.internal.session.Host;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** Logs what clients cause, at a rate that they cannot use to fill the disk. */
final class Warnings {
    private static final Logger LOG = RelayedLogger.of(Frontend.class);
    private static final long PERIOD = TimeUnit.SECONDS.toNanos(10);
    private static final int PER_PERIOD = 5;

    private final Host host;
    private long periodStart;
    private long count;

    Warnings(Host host) {
        this.host = host;
        this.periodStart = host.nanoTime();
    }

    void warn(String message) {
        long now = host.nanoTime();
        if (now - periodStart >= PERIOD) {
            if (count > PER_PERIOD) {
                LOG.warn("{} more warnings about ZooKeeper clients were not logged", count - PER_PERIOD);
            }
            periodStart = now;
            count = 0;
        }
        if (++count <= PER_PERIOD) {
            LOG.warn("{}", message);
        }
    }
}
