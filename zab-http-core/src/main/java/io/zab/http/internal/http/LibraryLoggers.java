package io.zab.http.internal.http;

import io.zab.embedded.internal.ZabLog;
import java.lang.reflect.Proxy;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/**
 * Keeps Jetty's routine messages and its quotes of requests out of an application's log, whose configuration zab does not
 * own. The build of zab-http redirects every use of SLF4J's {@code LoggerFactory} in its jar to this class, which
 * therefore must not name it.
 */
public final class LibraryLoggers {
    private LibraryLoggers() {}

    public static ILoggerFactory getILoggerFactory() {
        return ZabLog.factory();
    }

    public static Logger getLogger(Class<?> type) {
        return getLogger(type.getName());
    }

    public static Logger getLogger(String name) {
        if (name.endsWith(".jetty.util.HostPort") || name.endsWith(".jetty.http.HttpParser")) {
            return NOPLogger.NOP_LOGGER; // They quote each invalid or repeated Host header in a warning.
        }
        Logger logger = getILoggerFactory().getLogger(name);
        return name.contains(".jetty.") ? onlyWarningsAndErrors(logger) : logger;
    }

    /** Jetty's loggers are below "io.zab" here. At the level DEBUG, they would dump every request with its token. */
    private static Logger onlyWarningsAndErrors(Logger logger) {
        return (Logger) Proxy.newProxyInstance(
                Logger.class.getClassLoader(),
                new Class<?>[] {Logger.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "isTraceEnabled", "isDebugEnabled", "isInfoEnabled" -> false;
                    case "trace", "debug", "info", "atTrace", "atDebug", "atInfo" ->
                        method.invoke(NOPLogger.NOP_LOGGER, arguments);
                    default -> method.invoke(logger, arguments);
                });
    }
}
