package io.zab.embedded.internal;

import io.zab.concurrent.RelayedLogger;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The logger of a start from settings. It has the entry class's name, by which users configure it. */
public final class ZabLog {
    public static final Logger LOG = RelayedLogger.of("io.zab.embedded.Zab");

    private ZabLog() {}

    /** Returns the application's logging to zab-http, in whose jar the name {@code LoggerFactory} means another class. */
    public static ILoggerFactory factory() {
        return LoggerFactory.getILoggerFactory();
    }
}
