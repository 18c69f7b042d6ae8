package io.zab.recipes.internal.state;

/** Turns a failure into a short line of text that is safe to replicate and to log. */
public final class FailureText {
    public static final int CHARS_MAX = 200;

    private FailureText() {}

    /** The exception's methods are the application's code, so the caller should not hold the client's monitor. */
    public static String of(Throwable thrown) {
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
