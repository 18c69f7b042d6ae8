package io.zab.benchmarks.support;

import java.util.ArrayList;
import java.util.List;

/** Writes the tables of all commands. One string may hold several cells, separated by {@code " | "}. */
public final class MarkdownTable {
    private final String header;
    private final List<String> rows = new ArrayList<>();

    /** Creates a table whose first {@code labels} columns are aligned left, and the others right. */
    public MarkdownTable(int labels, String titles) {
        int columns = titles.split("\\|", -1).length;
        header = "| " + titles + " |\n|" + "---|".repeat(labels) + "--:|".repeat(columns - labels) + "\n";
    }

    /** Adds a row. */
    public void add(String... cells) {
        rows.add("| " + String.join(" | ", cells) + " |\n");
    }

    /** Returns a blank line and the table, or nothing if it has no rows. */
    @Override
    public String toString() {
        return rows.isEmpty() ? "" : "\n" + header + String.join("", rows);
    }
}
