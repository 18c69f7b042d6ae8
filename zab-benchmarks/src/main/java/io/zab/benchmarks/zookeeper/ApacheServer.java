package io.zab.benchmarks.zookeeper;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.zab.benchmarks.cluster.EnsembleServer;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.slf4j.LoggerFactory;

/** A server of a ZooKeeper ensemble. */
final class ApacheServer implements Server {
    private static final int TICK_MILLIS = 2_000;
    private static final String SNAPSHOT_MESSAGE = "Snapshot taken in {} ms";

    private final EnsembleServer server;

    ApacheServer(int index, Layout layout) throws Exception {
        System.setProperty("zookeeper.snapCount", String.valueOf(layout.snapshotEvery()));
        if (layout.system() == Product.ZOOKEEPER_TUNED) {
            EnsembleServer.tune();
        }
        server = new EnsembleServer(
                index, layout.ports(), Path.of(layout.directory()), TICK_MILLIS, Map.of("maxClientCnxns", "0"));
    }

    @Override
    public Status status() throws Exception {
        return new Status(server.isServing(), server.isLeader(), server.lastApplied());
    }

    /** Reads the server's log, because ZooKeeper has no listener for snapshots. */
    @Override
    public void watchSnapshots(LongConsumer listener) {
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (SNAPSHOT_MESSAGE.equals(event.getMessage())) {
                    listener.accept(TimeUnit.MILLISECONDS.toNanos((Long) event.getArgumentArray()[0]));
                }
            }
        };
        appender.start();
        Logger logger = (Logger) LoggerFactory.getLogger(ZooKeeperServer.class);
        logger.setAdditive(false);
        logger.setLevel(Level.INFO);
        logger.addAppender(appender);
    }
}
