package io.zab.sqlite;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;

/** Writes the schema and all rows in an order that does not depend on the pages. Nodes of different releases compare these bytes. */
final class Contents {
    private static final Pattern MODULE = Pattern.compile("\\bUSING\\s+(FTS5|RTREE|RTREE_I32)\\b");

    private static final int DESCRIBED_CHARS_MAX = 200;

    /** A scan reads larger values in pieces. */
    private static final int PIECE_BYTES = 1 << 20;

    /** Names the scanned table, so that {@code ORDER BY} means its columns, and not their placeholders. */
    private static final String ALIAS = "zab_local_table";

    private final Database db;
    private final DataOutputStream out;
    private final int pieceBytes;

    private final @Nullable Consumer<String> descriptions;

    /** @param descriptions receives each row as text instead, unless it is null */
    Contents(Database db, DataOutputStream out, @Nullable Consumer<String> descriptions) {
        this(db, out, descriptions, PIECE_BYTES);
    }

    Contents(Database db, DataOutputStream out, @Nullable Consumer<String> descriptions, int pieceBytes) {
        this.pieceBytes = pieceBytes;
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
                writeVirtualTable(table[0], SqlText.of(table[2]));
            }
        }
    }

    private void writeTable(String table) throws SQLException, IOException {
        List<String> columns = columnsOf(table);
        List<String> order = new ArrayList<>();
        String rowid = db.rowidOf(table);
        if (rowid != null) {
            columns.add(rowid);
            order.add(ALIAS + "." + rowid);
        } else {
            for (String[] key : db.rows(
                    "SELECT name, coll, iif(\"desc\", ' DESC', '') FROM pragma_index_xinfo(?) WHERE key", table)) {
                order.add(ALIAS + "." + SqlText.quote(key[0]) + " COLLATE " + SqlText.quote(key[1]) + key[2]);
            }
        }
        writeColumns("table " + table, table, columns, order);
    }

    private List<String> columnsOf(String table) throws SQLException {
        List<String> columns = new ArrayList<>(db.column("SELECT name FROM pragma_table_info(?)", table));
        columns.replaceAll(SqlText::quote);
        return columns;
    }

    private void writeVirtualTable(String table, SqlText definition) throws SQLException, IOException {
        String name = SqlText.quote(table);
        Matcher module = MODULE.matcher(definition.names());
        if (!module.find()) {
            return;
        }
        if (module.group(1).equals("FTS5")) {
            db.execute("CREATE VIRTUAL TABLE temp.zab_local_terms USING fts5vocab(main, " + name + ", row)");
            writeRows("index " + name, "SELECT * FROM zab_local_terms");
            db.execute("DROP TABLE zab_local_terms");
        } else {
            List<String> columns = columnsOf(table);
            writeColumns("table " + name, table, columns, List.of(ALIAS + "." + columns.getFirst()));
        }
    }

    /** Writes a table of the application, whose values may have any size. */
    private void writeColumns(String source, String table, List<String> columns, List<String> keys)
            throws SQLException, IOException {
        String from = " FROM " + SqlText.quote(table) + " AS " + ALIAS + (keys.isEmpty() ? " NOT INDEXED" : "");
        String order = keys.isEmpty() ? "" : " ORDER BY " + String.join(",", keys);
        String selected = columns.stream()
                .map(column -> LargeValues.placeholder(ALIAS + "." + column, pieceBytes) + " AS " + column)
                .collect(Collectors.joining(","));
        Map<Integer, LargeValues> large = new HashMap<>();
        try {
            writeRows(source, "SELECT " + selected + from + order, (row, column) -> {
                Object value = row.getObject(column);
                if (!(value instanceof byte[] blob) || blob.length <= pieceBytes) {
                    return value;
                }
                if (!large.containsKey(column)) {
                    String name = ALIAS + "." + columns.get(column - 1);
                    large.put(column, new LargeValues(db, name, from, order, pieceBytes));
                }
                return large.get(column);
            });
        } finally {
            for (LargeValues each : large.values()) {
                each.close();
            }
        }
    }

    private interface ValueReader {
        /** Returns null, a number, text, bytes, or the {@link LargeValues} whose next value this is. */
        @Nullable
        Object read(ResultSet row, int column) throws SQLException;
    }

    private void writeRows(String source, String sql) throws SQLException, IOException {
        writeRows(source, sql, ResultSet::getObject);
    }

    private void writeRows(String source, String sql, ValueReader values) throws SQLException, IOException {
        try (Statement statement = db.connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            int columns = rows.getMetaData().getColumnCount();
            while (rows.next()) {
                if (descriptions != null) {
                    descriptions.accept(describe(rows, values) + " in " + source);
                    continue;
                }
                for (int i = 1; i <= columns; i++) {
                    writeValue(values.read(rows, i));
                }
            }
            out.writeByte(0);
            if (descriptions != null) {
                descriptions.accept("no further row in " + source);
            }
        }
    }

    private static String describe(ResultSet row, ValueReader reader) throws SQLException, IOException {
        Set<String> values = new LinkedHashSet<>(); // A rowid may repeat its alias.
        for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
            values.add(row.getMetaData().getColumnName(i) + "=" + describe(reader.read(row, i)));
        }
        return "the row " + values;
    }

    private static String describe(@Nullable Object value) throws SQLException, IOException {
        if (value instanceof LargeValues large) {
            CRC32 hash = new CRC32();
            large.writeNext(new DataOutputStream(new CheckedOutputStream(OutputStream.nullOutputStream(), hash)));
            return "a large value with hash " + hash.getValue();
        }
        String text = value instanceof byte[] blob
                ? "x'" + HexFormat.of().formatHex(blob) + "'"
                : value instanceof String ? "'" + value + "'" : String.valueOf(value);
        return text.length() > DESCRIBED_CHARS_MAX
                ? text.substring(0, DESCRIBED_CHARS_MAX) + "... with hash " + text.hashCode()
                : text;
    }

    private void writeValue(@Nullable Object value) throws SQLException, IOException {
        switch (value) {
            case null -> out.writeByte(Codes.SQLITE_NULL);
            case LargeValues large -> large.writeNext(out);
            case Double real -> {
                out.writeByte(Codes.SQLITE_FLOAT);
                out.writeDouble(real);
            }
            case Number integer -> {
                out.writeByte(Codes.SQLITE_INTEGER);
                out.writeLong(integer.longValue());
            }
            case String text -> writeBytes(Codes.SQLITE_TEXT, text.getBytes(StandardCharsets.UTF_8));
            default -> writeBytes(Codes.SQLITE_BLOB, (byte[]) value);
        }
    }

    private void writeBytes(int type, byte[] bytes) throws IOException {
        out.writeByte(type);
        out.writeInt(bytes.length);
        out.write(bytes);
    }
}
