package io.zab.recipes.internal.state;

import java.util.Objects;

/** Turns a failure into a short line of text that is safe to replicate and to log. */
public final class FailureText {
    public static final int CHARS_MAX = 200;
    private static final int CAUSES_MAX = 32;

    private FailureText() {}

    /**
     * Describes the exception and its root cause, which share the space if both are long. The exception's methods are
     * the application's code, so the caller should not hold the client's monitor.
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

    private static Throwable rootCause(Throwable thrown) {
        try {
            Throwable root = thrown;
            // The limit ends a cycle of causes.
            for (int depth = 0; depth < CAUSES_MAX; depth++) {
                root = Objects.requireNonNullElse(root.getCause(), root);
            }
            return root;
        } catch (RuntimeException | Error e) {
            return thrown;
        }
    }

    private static String describe(Throwable thrown) {
        try {
            return of(thrown.getClass().getName() + (thrown.getMessage() == null ? "" : ": " + thrown.getMessage()));
        } catch (RuntimeException | Error e) {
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
