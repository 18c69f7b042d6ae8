package io.zab.server.program;

import java.io.PrintStream;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The output streams of a command.
 *
 * @param out for results
 * @param err for errors and progress
 */
public record Terminal(PrintStream out, PrintStream err) {
    /** Formats a user's text so that it cannot break the line or control the terminal. Null becomes a dash. */
    public static String escape(@Nullable Object value) {
        StringBuilder text = new StringBuilder();
        (value == null ? "-" : value.toString()).chars().forEach(c -> {
            switch (c) {
                case '\\' -> text.append("\\\\");
                case '\n' -> text.append("\\n");
                case '\t' -> text.append("\\t");
                default ->
                    text.append(
                            Character.isISOControl(c)
                                    ? String.format(Locale.ROOT, "\\u%04x", c)
                                    : Character.toString(c));
            }
        });
        return text.toString();
    }
}
