package io.zab.recipes.internal.format;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns a failure into a short line of text that is safe to replicate and to log. */
public final class FailureText {
    public static final int CHARS_MAX = 200;
    public static final int FRAMES_MAX = 5;
    private static final int CAUSES_MAX = 32;
    private static final Pattern PLUMBING = Pattern.compile(
            "^(java|jdk|sun|org.springframework|io.micrometer|io.zab.spring|io.zab.recipes.internal)\\.|CGLIB");

    private FailureText() {}

    /**
     * Describes the exception and its root cause, which share the space if both are long. The exception's methods are
     * the application's code, so the caller should not hold the monitor.
     */
    public static String of(Throwable thrown) {
        String outer = describe(thrown);
        String root = describe(rootCause(thrown));
        if (outer.contains(root)) {
            return outer;
        }
        String suffix = "; caused by " + root;
        int kept = Math.max(CHARS_MAX / 3, CHARS_MAX - suffix.length());
        return of(outer.substring(0, Math.min(outer.length(), kept)) + suffix);
    }

    /**
     * Returns the first three frames of the root cause, and the last two before zab's own. The first show what failed, and
     * the last show the handler's line even below a deep library. The JDK's frames and Spring's are left out.
     */
    public static List<String> frames(Throwable thrown) {
        try {
            List<String> frames = Stream.of(rootCause(thrown).getStackTrace())
                    .map(frame -> of(new StackTraceElement(
                                    frame.getClassName(),
                                    frame.getMethodName(),
                                    frame.getFileName(),
                                    frame.getLineNumber())
                            .toString()))
                    .filter(frame -> !PLUMBING.matcher(frame).find())
                    .collect(Collectors.toCollection(ArrayList::new));
            if (frames.size() > FRAMES_MAX) {
                frames.subList(FRAMES_MAX - 2, frames.size() - 2).clear();
            }
            return frames;
        } catch (RuntimeException | Error _) {
            return List.of();
        }
    }

    private static Throwable rootCause(Throwable thrown) {
        try {
            Throwable root = thrown;
            // The limit ends a cycle of causes.
            for (int depth = 0; depth < CAUSES_MAX; depth++) {
                root = Objects.requireNonNullElse(root.getCause(), root);
            }
            return root;
        } catch (RuntimeException | Error _) {
            return thrown;
        }
    }

    private static String describe(Throwable thrown) {
        try {
            return of(thrown.getClass().getName() + (thrown.getMessage() == null ? "" : ": " + thrown.getMessage()));
        } catch (RuntimeException | Error _) {
            return of(thrown.getClass().getName());
        }
    }

    /** Returns the start of the text, without control characters, and without the unpaired surrogates that a codec rejects. */
    public static String of(String text) {
        StringBuilder start = new StringBuilder();
        text.substring(0, Math.min(text.length(), CHARS_MAX))
                .codePoints()
                .map(point -> Character.getType(point) == Character.SURROGATE ? '?' : point)
                .map(point -> Character.isISOControl(point) ? ' ' : point)
                .forEach(start::appendCodePoint);
        return start.toString();
    }
}
