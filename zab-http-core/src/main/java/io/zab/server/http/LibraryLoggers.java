package io.zab.server.http;

import io.zab.embedded.internal.ZabLog;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/**
 * Keeps Jetty's routine messages out of an application's log, whose configuration zab does not own. The build of zab-http
 * redirects every use of SLF4J's {@code LoggerFactory} in its jar to this class, which therefore must not name it.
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
        if (name.endsWith(".jetty.util.HostPort")) {
            return NOPLogger.NOP_LOGGER; // It warns about each request with an invalid Host header.
        }
        Logger logger = getILoggerFactory().getLogger(name);
        return name.endsWith(".jetty.server.Server") || name.endsWith(".jetty.server.AbstractConnector")
                ? withInfoAsDebug(logger)
                : logger;
    }

    private static Logger withInfoAsDebug(Logger logger) {
        return (Logger) Proxy.newProxyInstance(
                Logger.class.getClassLoader(), new Class<?>[] {Logger.class}, (proxy, method, arguments) -> {
                    Method target = method.getName().equals("info")
                            ? Logger.class.getMethod("debug", method.getParameterTypes())
                            : method;
                    return target.invoke(logger, arguments);
                });
    }
}
