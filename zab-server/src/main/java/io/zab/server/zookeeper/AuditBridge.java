package io.zab.server.zookeeper;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggerContextListener;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import org.slf4j.LoggerFactory;

/** Passes audit lines to ZooKeeper's audit logger, so that a logback.xml written for ZooKeeper keeps its audit file. */
final class AuditBridge extends UnsynchronizedAppenderBase<ILoggingEvent> implements LoggerContextListener {
    private static final String OWN = "io.zab.audit.zookeeper";
    private static final String ZOOKEEPERS = "org.apache.zookeeper.audit.Slf4jAuditLogger";

    private final Logger target;
    /** Whether the configuration also has appenders for zab's loggers. */
    private final boolean additive;

    private AuditBridge(LoggerContext logback) {
        target = logback.getLogger(ZOOKEEPERS);
        additive = hasAppenders(logback, OWN);
        setContext(logback);
        setName(ZOOKEEPERS);
    }

    static void install() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logback) {
            install(logback);
        }
    }

    static synchronized void install(LoggerContext logback) {
        Logger own = logback.getLogger(OWN);
        if (own.getAppender(ZOOKEEPERS) != null) {
            return;
        }
        boolean onlyZookeepersIsOn =
                !own.isInfoEnabled() && logback.getLogger(ZOOKEEPERS).isInfoEnabled();
        if (onlyZookeepersIsOn || hasAppenders(logback, ZOOKEEPERS)) {
            AuditBridge bridge = new AuditBridge(logback);
            bridge.onReset(logback);
            logback.addListener(bridge);
        } else if (!own.isInfoEnabled()) {
            logback.getLogger(AuditBridge.class)
                    .warn("audit.enable is true, but logback drops the audit lines. Set the logger {} to INFO", OWN);
        }
    }

    /** Looks at the logger and its ancestors, except the root. */
    private static boolean hasAppenders(LoggerContext logback, String name) {
        return logback.getLoggerList().stream()
                .anyMatch(logger -> (name + ".").startsWith(logger.getName() + ".")
                        && logger.iteratorForAppenders().hasNext());
    }

    @Override
    protected void append(ILoggingEvent event) {
        target.callAppenders(event);
    }

    /** Logback removes all appenders when it reloads its file. */
    @Override
    public void onReset(LoggerContext logback) {
        start();
        Logger own = logback.getLogger(OWN);
        own.addAppender(this);
        own.setLevel(Level.INFO);
        own.setAdditive(additive && own.isAdditive());
    }

    @Override
    public boolean isResetResistant() {
        return true;
    }

    @Override
    public void onStart(LoggerContext logback) {}

    @Override
    public void onStop(LoggerContext logback) {}

    @Override
    public void onLevelChange(Logger logger, Level level) {}
}
