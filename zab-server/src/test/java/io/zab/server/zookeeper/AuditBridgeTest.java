package io.zab.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuditBridgeTest {
    private final LoggerContext logback = new LoggerContext();

    private List<ILoggingEvent> listen(String logger, Level level) {
        ListAppender<ILoggingEvent> appender = new ListAppender<>();
        appender.start();
        logback.getLogger(logger).addAppender(appender);
        logback.getLogger(logger).setLevel(level);
        return appender.list;
    }

    @Test
    void eachAppenderGetsALineOnceAfterLogbackReloads() {
        listen("org.apache.zookeeper.audit", Level.INFO);
        AuditBridge.install(logback);
        AuditBridge.install(logback);
        logback.reset();
        List<ILoggingEvent> root = listen("ROOT", Level.WARN);
        List<ILoggingEvent> audit = listen("org.apache.zookeeper.audit", Level.INFO);

        logback.getLogger("io.zab.audit.zookeeper").info("create");

        assertThat(audit).hasSize(1).isEqualTo(root);
    }

    @Test
    void configurationThatDropsAuditLinesGetsAWarning() {
        List<ILoggingEvent> root = listen("ROOT", Level.WARN);

        AuditBridge.install(logback);

        assertThat(root).singleElement().asString().contains("audit.enable", "io.zab.audit.zookeeper");
    }
}
