package io.zab.server.program;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.DefaultJoranConfigurator;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.status.NopStatusListener;

/** Logs warnings to stderr, unless logback finds a configuration file. Parsing a default file would delay every command. */
public final class DefaultLogging extends ContextAwareBase implements Configurator {
    @Override
    public ExecutionStatus configure(LoggerContext logs) {
        Configurator fromFile = new DefaultJoranConfigurator();
        fromFile.setContext(logs);
        if (fromFile.configure(logs) != ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY) {
            useDefaults(logs);
        }
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    private static void useDefaults(LoggerContext logs) {
        // Keep logback's own status messages off stdout, which is reserved for results.
        logs.getStatusManager().add(new NopStatusListener());
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(logs);
        encoder.setPattern("%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{20} %msg%n");
        encoder.start();
        ConsoleAppender<ILoggingEvent> stderr = new ConsoleAppender<>();
        stderr.setContext(logs);
        stderr.setName("STDERR");
        stderr.setTarget("System.err");
        stderr.setEncoder(encoder);
        stderr.start();
        Logger root = logs.getLogger(Logger.ROOT_LOGGER_NAME);
        root.addAppender(stderr);
        root.setLevel(Level.WARN);
        // It warns about each invalid Host header and quotes the client's text. The client gets a 400 response anyway.
        logs.getLogger("org.eclipse.jetty.util.HostPort").setLevel(Level.ERROR);
        logs.getLogger("io.zab.audit").setLevel(Level.INFO);
    }
}
