package io.zab.http.internal.http;

/** The rights that a route asks of a token. A node without tokens enforces only {@link #ADMIN}, with {@link AdminGuard}. */
public enum Need {
    NOTHING("no right"),
    READ("the right read"),
    WRITE("the right write"),
    ADMIN("the right admin"),
    READ_OR_ADMIN("the right read or admin"),
    READ_AND_WRITE("the rights read and write");

    private final String text;

    Need(String text) {
        this.text = text;
    }

    public String describe() {
        return text;
    }
}
