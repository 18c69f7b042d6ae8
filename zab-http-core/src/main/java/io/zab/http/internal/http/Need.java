package io.zab.http.internal.http;

/** The rights that a route asks of a token. A node without tokens enforces only {@link #ADMIN}, with {@link AdminGuard}. */
public enum Need {
    NOTHING("no right"),
    READ("the right read"),
    WRITE("the right write"),
    ADMIN("the right admin"),
    READ_OR_ADMIN("the right read or admin"),
    READ_AND_WRITE("the rights read and write"),
    RECORD_NAMES("the right read or admin, or one for a record"),
    /** The record's name is the first variable of the route's path. */
    RECORD_READ("the right record=NAME:read"),
    RECORD_WRITE("the right record=NAME:write");

    private final String text;

    Need(String text) {
        this.text = text;
    }

    public String describe() {
        return text;
    }

    /** Names the right for one record. */
    public String describe(String record) {
        return text.replace("NAME", record);
    }
}
