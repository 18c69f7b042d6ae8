package io.zab.concurrent;

import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/** The logger for code that can run on a thread that renews, elects or applies. It writes through the {@link LogRelay}, without markers. */
@SuppressWarnings("serial") // A logger is serialized as its name.
public final class RelayedLogger extends LegacyAbstractLogger {
    private final transient Logger target;
    private final transient LogRelay.Patience patience;

    private RelayedLogger(Logger target, LogRelay.Patience patience) {
        this.patience = patience;
        this.target = target;
        this.name = target.getName();
    }

    /** Like {@link LoggerFactory#getLogger(String)}. */
    public static Logger of(String name) {
        return new RelayedLogger(LoggerFactory.getLogger(name), LogRelay.Patience.SHORT);
    }

    /** Like {@link LoggerFactory#getLogger(Class)}. */
    public static Logger of(Class<?> type) {
        return of(type.getName());
    }

    /** Like {@link #of(String)}, but a slow appender delays the caller, so that no lines pile up that an exit would lose. */
    public static Logger forAudit(String name) {
        return new RelayedLogger(LoggerFactory.getLogger(name), LogRelay.Patience.LONG);
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level,
            @Nullable Marker marker,
            String pattern,
            @Nullable Object @Nullable [] arguments,
            @Nullable Throwable cause) {
        // The caller may change its arguments before the line is written.
        Stream<Object> texts = Stream.ofNullable(arguments)
                .flatMap(Arrays::stream)
                .map(value -> MessageFormatter.basicArrayFormat("{}", new Object[] {value}));
        Object[] values = Stream.concat(texts, Stream.ofNullable(cause)).toArray();
        Map<String, String> context = MDC.getCopyOfContextMap();
        Thread caller = Thread.currentThread();
        Runnable line = () -> {
            if (!caller.equals(Thread.currentThread())) {
                MDC.setContextMap(context == null ? Map.of() : context);
            }
            switch (level) {
                case ERROR -> target.error(pattern, values);
                case WARN -> target.warn(pattern, values);
                case INFO -> target.info(pattern, values);
                case DEBUG -> target.debug(pattern, values);
                case TRACE -> target.trace(pattern, values);
            }
        };
        LogRelay.write(line, patience);
    }

    @Override
    protected @Nullable String getFullyQualifiedCallerName() {
        return null;
    }

    @Override
    public boolean isTraceEnabled() {
        return target.isTraceEnabled();
    }

    @Override
    public boolean isDebugEnabled() {
        return target.isDebugEnabled();
    }

    @Override
    public boolean isInfoEnabled() {
        return target.isInfoEnabled();
    }

    @Override
    public boolean isWarnEnabled() {
        return target.isWarnEnabled();
    }

    @Override
    public boolean isErrorEnabled() {
        return target.isErrorEnabled();
    }
}
