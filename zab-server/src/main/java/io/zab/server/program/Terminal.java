package io.zab.server.program;

import io.zab.embedded.internal.TypedText;
import java.io.Console;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The output streams of a command.
 *
 * @param out for results
 * @param err for errors and progress
 */
public record Terminal(PrintStream out, PrintStream err) {
    /** Returns whether the results go to a terminal, instead of a pipe or a file. */
    @SuppressWarnings("ReferenceEquality") // Only the process's own stream can be its terminal.
    public boolean isInteractive() {
        return out == System.out && console() != null;
    }

    /** Returns the console if both stdin and stdout are a terminal. */
    @SuppressWarnings("SystemConsoleNull") // It is null without a terminal.
    public static @Nullable Console console() {
        Console console = System.console();
        return console != null && console.isTerminal() ? console : null;
    }

    /** Returns the encoding of this process's output. A terminal without a locale reports ASCII, which says nothing. */
    public static Charset charset() {
        Console console = console();
        return console == null || console.charset().equals(StandardCharsets.US_ASCII)
                ? StandardCharsets.UTF_8
                : console.charset();
    }

    /** Formats a user's text so that it cannot break or reorder the line, or control the terminal. Null becomes a dash. */
    public static String escape(@Nullable Object value) {
        return escapeControls((value == null ? "-" : value.toString()).replace("\\", "\\\\"));
    }

    /** Like {@link #escape}, for text that a server has formatted. Its backslashes may be escapes already, so they stay. */
    public static String escapeControls(String formatted) {
        return TypedText.escapeControls(formatted);
    }
}
