package io.zab.server.program;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.slf4j.LoggerFactory;

/** Sets the level of the {@code io.zab} loggers. {@link DefaultLogging} sets up the rest. */
final class Logging {
    private Logging() {}

    static void level(Command.Level level) {
        if (LoggerFactory.getLogger("io.zab") instanceof Logger logger) {
            logger.setLevel(Level.toLevel(level.name()));
        }
    }
}
