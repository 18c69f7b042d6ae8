package io.zab.server.program;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.zab.embedded.internal.Advice;
import io.zab.embedded.internal.Key;
import java.util.function.UnaryOperator;

/** Rewrites the library's advice, which names Java methods, in terms of this program's options. */
public final class OptionNames {
    private static volatile UnaryOperator<String> inLog = UnaryOperator.identity();

    private OptionNames() {}

    /** Names the flags. This suits a message of another process, whose way of starting is unknown. */
    public static String translate(String message) {
        return Advice.replaceOptions(message, Key::flagOrProperty).replace("settingsUpdated()", "--settings-updated");
    }

    /** Sets how this process rewrites the warnings and errors in its log. */
    public static void useInLog(UnaryOperator<String> rewrite) {
        inLog = rewrite;
    }

    /** The {@code %advice} of {@code logback.xml}. */
    public static final class LogMessage extends ClassicConverter {
        @Override
        public String convert(ILoggingEvent event) {
            String message = String.valueOf(event.getFormattedMessage());
            return event.getLevel().isGreaterOrEqual(Level.WARN) ? inLog.apply(message) : message;
        }
    }
}
