package io.zab.server.cli;

import io.zab.server.program.Terminal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Prints a list, one page at a time. A terminal gets a heading row and aligned columns; a script gets only tabs. */
final class Table {
    /** A longer cell shifts the rest of its own row, instead of widening every row. */
    private static final int WIDTH_MAX = 48;

    private final Terminal terminal;
    private final String[] columns;
    private final int[] widths;
    private boolean headed;

    /** The columns are members of the JSON objects, and their names become the headings. */
    Table(Terminal terminal, String... columns) {
        this.terminal = terminal;
        this.columns = columns;
        this.widths = new int[columns.length];
    }

    void print(List<? extends Map<?, ?>> page) {
        if (!terminal.isInteractive()) {
            page.forEach(object -> terminal.out().println(RecipeCommand.row(object, columns)));
            return;
        }
        List<String[]> rows = new ArrayList<>();
        if (!headed) {
            rows.add(Arrays.stream(columns).map(Table::heading).toArray(String[]::new));
            headed = true;
        }
        // A tab inside a cell is escaped.
        page.forEach(object -> rows.add(RecipeCommand.row(object, columns).split("\t", -1)));
        for (String[] cells : rows) {
            Arrays.setAll(widths, i -> Math.max(widths[i], Math.min(WIDTH_MAX, cells[i].length())));
        }
        rows.forEach(cells -> terminal.out().println(align(cells)));
    }

    private static String heading(String member) {
        return member.replaceAll("(?=[A-Z])", " ").toUpperCase(Locale.ROOT);
    }

    private String align(String[] cells) {
        StringBuilder line = new StringBuilder(cells[0]);
        for (int i = 1; i < cells.length; i++) {
            line.append(" ".repeat(2 + Math.max(0, widths[i - 1] - cells[i - 1].length())))
                    .append(cells[i]);
        }
        return line.toString();
    }
}
