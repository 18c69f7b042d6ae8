package io.zab.sqlite;

import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;

/** Writes the schema and all rows in an order that does not depend on the pages. Nodes of different releases compare these bytes. */
final class Contents {
    private static final Pattern MODULE = Pattern.compile("\\bUSING\\s+(FTS5|RTREE|RTREE_I32)\\b");

    private static final int DESCRIBED_CHARS_MAX = 200;

    private final Database db;
    private final DataOutputStream out;

    private final @Nullable Consumer<String> descriptions;

    /** @param descriptions receives each row as text instead, unless it is null */
    Contents(Database db, DataOutputStream out, @Nullable Consumer<String> descriptions) {
        this.descriptions = descriptions;
        this.db = db;
        this.out = out;
    }

    void write() throws SQLException, IOException {
        out.writeBytes(Migrations.history(db));
        for (String pragma : SqlRules.STORED_PRAGMAS) {
            writeRows("the pragmas", "PRAGMA " + pragma);
        }
        writeRows(
                "the schema",
                "SELECT type, name, sql FROM sqlite_schema WHERE name NOT GLOB 'sqlite_stat*' ORDER BY type, name");
        for (String[] table : db.rows("""
                SELECT name, list.type, sql FROM pragma_table_list AS list JOIN sqlite_schema AS stored USING (name)
                WHERE schema = 'main' AND stored.type = 'table' AND name NOT GLOB 'sqlite_stat*' AND name NOT IN ('zab_state', 'zab_scripts')
                ORDER BY name""")) {
            // The other shadow tables hold a layout, which may depend on the commits.
            if (table[1].equals("table")
                    || (table[1].equals("shadow")
                            && (table[0].toLowerCase(Locale.ROOT).endsWith("_content")
                                    || table[0].endsWith("_docsize")))) {
                writeTable(table[0]);
            } else if (table[1].equals("virtual")) {
                writeVirtualTable(SqlText.quote(table[0]), SqlText.of(table[2]));
            }
        }
    }

    private void writeTable(String table) throws SQLException, IOException {
        List<String> columns = new ArrayList<>(db.column("SELECT name FROM pragma_table_info(?)", table));
        columns.replaceAll(SqlText::quote);
        List<String> order = new ArrayList<>();
        String rowid = db.rowidOf(table);
        if (rowid != null) {
            columns.add(rowid);
            order.add(rowid);
        } else {
            for (String[] key : db.rows(
                    "SELECT name, coll, iif(\"desc\", ' DESC', '') FROM pragma_index_xinfo(?) WHERE key", table)) {
                order.add(SqlText.quote(key[0]) + " COLLATE " + SqlText.quote(key[1]) + key[2]);
            }
        }
        writeRows(
                "table " + table,
                "SELECT " + String.join(",", columns) + " FROM " + SqlText.quote(table)
                        + (order.isEmpty() ? " NOT INDEXED" : " ORDER BY " + String.join(",", order)));
    }

    private void writeVirtualTable(String name, SqlText definition) throws SQLException, IOException {
        Matcher module = MODULE.matcher(definition.names());
        if (!module.find()) {
            return;
        }
        if (module.group(1).equals("FTS5")) {
            db.execute("CREATE VIRTUAL TABLE temp.zab_local_terms USING fts5vocab(main, " + name + ", row)");
            writeRows("index " + name, "SELECT * FROM zab_local_terms");
            db.execute("DROP TABLE zab_local_terms");
        } else {
            writeRows("table " + name, "SELECT * FROM " + name + " ORDER BY 1");
        }
    }

    private void writeRows(String source, String sql) throws SQLException, IOException {
        try (Statement statement = db.connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            int columns = rows.getMetaData().getColumnCount();
            while (rows.next()) {
                if (descriptions != null) {
                    descriptions.accept(describe(rows) + " in " + source);
                    continue;
                }
                for (int i = 1; i <= columns; i++) {
                    writeValue(rows.getObject(i));
                }
            }
            out.writeByte(0);
            if (descriptions != null) {
                descriptions.accept("no further row in " + source);
            }
        }
    }

    private static String describe(ResultSet row) throws SQLException {
        Set<String> values = new LinkedHashSet<>(); // A rowid may repeat its alias.
        for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
            Object value = row.getObject(i);
            String text = value instanceof byte[] blob
                    ? "x'" + HexFormat.of().formatHex(blob) + "'"
                    : value instanceof String ? "'" + value + "'" : String.valueOf(value);
            if (text.length() > DESCRIBED_CHARS_MAX) {
                text = text.substring(0, DESCRIBED_CHARS_MAX) + "... with hash " + text.hashCode();
            }
            values.add(row.getMetaData().getColumnName(i) + "=" + text);
        }
        return "the row " + values;
    }

    private void writeValue(@Nullable Object value) throws IOException {
        if (value == null) {
            out.writeByte(Codes.SQLITE_NULL);
        } else if (value instanceof Double real) {
            out.writeByte(Codes.SQLITE_FLOAT);
            out.writeDouble(real);
        } else if (value instanceof Number integer) {
            out.writeByte(Codes.SQLITE_INTEGER);
            out.writeLong(integer.longValue());
        } else {
            byte[] bytes = value instanceof String text ? text.getBytes(StandardCharsets.UTF_8) : (byte[]) value;
            out.writeByte(value instanceof String ? Codes.SQLITE_TEXT : Codes.SQLITE_BLOB);
            out.writeInt(bytes.length);
            out.write(bytes);
        }
    }
}
