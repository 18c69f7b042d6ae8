package io.zab.server.program;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.pattern.Abbreviator;
import ch.qos.logback.classic.pattern.TargetLengthBasedClassNameAbbreviator;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.classic.util.DefaultJoranConfigurator;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.status.NopStatusListener;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;

/** Logs warnings to stderr, unless logback finds a configuration file. Parsing a default file would delay every command. */
public final class DefaultLogging extends ContextAwareBase implements Configurator {
    @Override
    public ExecutionStatus configure(LoggerContext logs) {
        // They quote each invalid or repeated Host header in a warning. The client gets a 400 response anyway.
        logs.getLogger("org.eclipse.jetty.util.HostPort").setLevel(Level.ERROR);
        logs.getLogger("org.eclipse.jetty.http.HttpParser").setLevel(Level.ERROR);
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
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(logs);
        encoder.setCharset(Terminal.charset());
        encoder.setLayout(new LineLayout());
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
        logs.getLogger("io.zab.audit").setLevel(Level.INFO);
    }

    /** The format of {@code logback-files.xml}. Logback's pattern layout would load all of its converters at the start. */
    private static final class LineLayout extends LayoutBase<ILoggingEvent> {
        private final DateTimeFormatter time =
                DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX").withZone(ZoneId.systemDefault());
        private final Abbreviator names = new TargetLengthBasedClassNameAbbreviator(20);

        @Override
        public String doLayout(ILoggingEvent event) {
            return String.format(
                    "%s %-5s [%s] %s %s%n%s",
                    time.format(event.getInstant()),
                    event.getLevel(),
                    event.getThreadName(),
                    names.abbreviate(event.getLoggerName()),
                    event.getFormattedMessage(),
                    ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
    }
}
