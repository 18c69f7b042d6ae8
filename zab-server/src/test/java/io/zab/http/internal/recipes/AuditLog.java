package io.zab.http.internal.recipes;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.zab.concurrent.LogQueue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** Collects the audit records of this JVM until it is closed. */
public final class AuditLog implements AutoCloseable {
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.zab.audit");
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
        }
    };

    public AuditLog() {
        appender.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(appender);
    }

    public List<String> lines() {
        LogQueue.SHARED.flush(Duration.ofMinutes(1));
        return List.copyOf(lines);
    }

    /** Returns the action of each record, without its actor and its outcome. */
    public List<String> actions() {
        return lines().stream()
                .map(line -> line.substring(0, line.lastIndexOf(" by ")))
                .toList();
    }

    @Override
    public void close() {
        logger.detachAppender(appender);
        logger.setLevel(null);
    }
}
