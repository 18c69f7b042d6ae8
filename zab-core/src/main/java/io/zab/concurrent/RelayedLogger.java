package io.zab.concurrent;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.slf4j.event.Level;
import org.slf4j.helpers.MarkerIgnoringBase;
import org.slf4j.helpers.MessageFormatter;

/**
 * The logger for code that can run on zab's threads, or under a lock that they need. There it adds its lines to the {@link LogQueue}.
 * An application's thread otherwise logs directly. It ignores markers.
 */
// A logger is serialized as its name. The successor of the base class is missing in SLF4J 1.7, which applications may
// bring.
@SuppressWarnings({"serial", "deprecation"})
public final class RelayedLogger extends MarkerIgnoringBase {
    /** The name of each of zab's threads begins with this. */
    private static final String OWN_THREADS = "zab-";

    /** An estimate for a stack trace. */
    private static final int BYTES_PER_CAUSE = 4096;

    /** Causes can form a cycle. */
    private static final int CAUSES_MAX = 64;

    private static final ScopedValue<Boolean> MUST_NOT_WAIT = ScopedValue.newInstance();

    private final transient Logger target;

    private RelayedLogger(Logger target) {
        this.target = target;
        this.name = target.getName();
    }

    /** Like {@link LoggerFactory#getLogger(String)}. */
    public static Logger of(String name) {
        return new RelayedLogger(LoggerFactory.getLogger(name));
    }

    /** Like {@link LoggerFactory#getLogger(Class)}. */
    public static Logger of(Class<?> type) {
        return of(type.getName());
    }

    /** Runs an action that zab's threads may wait for, so that its lines are queued on any thread. */
    public static <T, E extends Exception> T withoutWaiting(ScopedValue.CallableOp<T, E> action) throws E {
        return ScopedValue.where(MUST_NOT_WAIT, true).call(action);
    }

    /** As in SLF4J, a last argument that is an exception is the line's cause. */
    private void log(Level level, boolean enabled, String pattern, @Nullable Object... arguments) {
        if (!enabled) {
            return;
        }
        Thread caller = Thread.currentThread();
        if (!MUST_NOT_WAIT.isBound() && !caller.getName().startsWith(OWN_THREADS)) {
            write(level, pattern, arguments);
            return;
        }
        Object[] values = new Object[arguments.length];
        long bytes = pattern.length();
        for (int i = 0; i < values.length; i++) {
            // The caller may change its arguments before the line is written.
            values[i] = i == values.length - 1 && arguments[i] instanceof Throwable cause
                    ? cause
                    : MessageFormatter.arrayFormat("{}", new Object[] {arguments[i]}, null)
                            .getMessage();
            bytes += values[i] instanceof Throwable cause
                    ? bytesOf(cause)
                    : String.valueOf(values[i]).length();
        }
        Map<String, String> context = MDC.getCopyOfContextMap();
        LogQueue.SHARED.add(1, bytes, () -> {
            if (!caller.equals(Thread.currentThread())) {
                MDC.setContextMap(context == null ? Map.of() : context);
            }
            write(level, pattern, values);
        });
    }

    /** A message can be as large as the payload that it quotes. */
    private static long bytesOf(Throwable thrown) {
        long bytes = 0;
        Queue<Throwable> next = new ArrayDeque<>(List.of(thrown));
        for (int count = 0; count < CAUSES_MAX && !next.isEmpty(); count++) {
            Throwable each = next.remove();
            bytes += BYTES_PER_CAUSE;
            try {
                bytes += String.valueOf(each.getMessage()).length();
                Optional.ofNullable(each.getCause()).ifPresent(next::add);
            } catch (RuntimeException | StackOverflowError _) {
                // The application's exception is broken, which must not fail the thread that logs it.
            }
            Collections.addAll(next, each.getSuppressed());
        }
        return bytes;
    }

    private void write(Level level, String pattern, @Nullable Object[] values) {
        switch (level) {
            case ERROR -> target.error(pattern, values);
            case WARN -> target.warn(pattern, values);
            case INFO -> target.info(pattern, values);
            case DEBUG -> target.debug(pattern, values);
            case TRACE -> target.trace(pattern, values);
        }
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

    @Override
    public void trace(String message) {
        log(Level.TRACE, isTraceEnabled(), message);
    }

    @Override
    public void trace(String pattern, @Nullable Object argument) {
        log(Level.TRACE, isTraceEnabled(), pattern, argument);
    }

    @Override
    public void trace(String pattern, @Nullable Object first, @Nullable Object second) {
        log(Level.TRACE, isTraceEnabled(), pattern, first, second);
    }

    @Override
    public void trace(String pattern, @Nullable Object... arguments) {
        log(Level.TRACE, isTraceEnabled(), pattern, arguments);
    }

    @Override
    public void trace(String message, @Nullable Throwable cause) {
        log(Level.TRACE, isTraceEnabled(), message, cause);
    }

    @Override
    public void debug(String message) {
        log(Level.DEBUG, isDebugEnabled(), message);
    }

    @Override
    public void debug(String pattern, @Nullable Object argument) {
        log(Level.DEBUG, isDebugEnabled(), pattern, argument);
    }

    @Override
    public void debug(String pattern, @Nullable Object first, @Nullable Object second) {
        log(Level.DEBUG, isDebugEnabled(), pattern, first, second);
    }

    @Override
    public void debug(String pattern, @Nullable Object... arguments) {
        log(Level.DEBUG, isDebugEnabled(), pattern, arguments);
    }

    @Override
    public void debug(String message, @Nullable Throwable cause) {
        log(Level.DEBUG, isDebugEnabled(), message, cause);
    }

    @Override
    public void info(String message) {
        log(Level.INFO, isInfoEnabled(), message);
    }

    @Override
    public void info(String pattern, @Nullable Object argument) {
        log(Level.INFO, isInfoEnabled(), pattern, argument);
    }

    @Override
    public void info(String pattern, @Nullable Object first, @Nullable Object second) {
        log(Level.INFO, isInfoEnabled(), pattern, first, second);
    }

    @Override
    public void info(String pattern, @Nullable Object... arguments) {
        log(Level.INFO, isInfoEnabled(), pattern, arguments);
    }

    @Override
    public void info(String message, @Nullable Throwable cause) {
        log(Level.INFO, isInfoEnabled(), message, cause);
    }

    @Override
    public void warn(String message) {
        log(Level.WARN, isWarnEnabled(), message);
    }

    @Override
    public void warn(String pattern, @Nullable Object argument) {
        log(Level.WARN, isWarnEnabled(), pattern, argument);
    }

    @Override
    public void warn(String pattern, @Nullable Object first, @Nullable Object second) {
        log(Level.WARN, isWarnEnabled(), pattern, first, second);
    }

    @Override
    public void warn(String pattern, @Nullable Object... arguments) {
        log(Level.WARN, isWarnEnabled(), pattern, arguments);
    }

    @Override
    public void warn(String message, @Nullable Throwable cause) {
        log(Level.WARN, isWarnEnabled(), message, cause);
    }

    @Override
    public void error(String message) {
        log(Level.ERROR, isErrorEnabled(), message);
    }

    @Override
    public void error(String pattern, @Nullable Object argument) {
        log(Level.ERROR, isErrorEnabled(), pattern, argument);
    }

    @Override
    public void error(String pattern, @Nullable Object first, @Nullable Object second) {
        log(Level.ERROR, isErrorEnabled(), pattern, first, second);
    }

    @Override
    public void error(String pattern, @Nullable Object... arguments) {
        log(Level.ERROR, isErrorEnabled(), pattern, arguments);
    }

    @Override
    public void error(String message, @Nullable Throwable cause) {
        log(Level.ERROR, isErrorEnabled(), message, cause);
    }
}
