package io.zab.server.cli;

import io.zab.http.internal.http.Keys;
import picocli.CommandLine;

/** The option {@code --filter} of a list. */
final class FilterOption {
    @CommandLine.Option(
            names = "--filter",
            paramLabel = "TEXT",
            description = "Only the entries whose name, error or cause contains this text, in any case.")
    private String text = "";

    boolean isGiven() {
        return !text.isEmpty();
    }

    /** Returns the start of a query. */
    String query() {
        return isGiven() ? "?filter=" + Keys.encode(text) + "&" : "?";
    }
}
