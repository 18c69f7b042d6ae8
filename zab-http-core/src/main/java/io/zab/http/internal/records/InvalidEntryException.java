package io.zab.http.internal.records;

/** Says that JSON does not fit a type, and where. */
public final class InvalidEntryException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;
    private static final int QUOTED_CHARS_MAX = 80;

    static final int NO_INDEX = -1;

    private final int index;
    private final String path;
    private final String reason;

    public InvalidEntryException(String reason) {
        this(NO_INDEX, "", reason);
    }

    InvalidEntryException(int index, String path, String reason) {
        this.index = index;
        this.path = path;
        this.reason = reason;
    }

    static String quote(String text) {
        return "\"" + shorten(text) + "\"";
    }

    private static String shorten(String text) {
        return text.length() > QUOTED_CHARS_MAX ? text.substring(0, QUOTED_CHARS_MAX) + "..." : text;
    }

    InvalidEntryException inMember(String name) {
        return new InvalidEntryException(index, shorten(name) + dottedPath(), reason);
    }

    InvalidEntryException inElement(int position) {
        return new InvalidEntryException(index, "[" + position + "]" + dottedPath(), reason);
    }

    InvalidEntryException inChange(int position) {
        return new InvalidEntryException(position, path, reason);
    }

    private String dottedPath() {
        return path.isEmpty() || path.startsWith("[") ? path : "." + path;
    }

    /** Returns the position of the change within its transaction, or {@link #NO_INDEX}. */
    int index() {
        return index;
    }

    /** Returns a path such as {@code value.ports[2]}. It may be empty. */
    String path() {
        return path;
    }

    @Override
    public String getMessage() {
        String place = index == NO_INDEX ? path : "[" + index + "]" + dottedPath();
        return place.isEmpty() ? reason : place + ": " + reason;
    }
}
