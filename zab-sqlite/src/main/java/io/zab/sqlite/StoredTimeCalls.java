package io.zab.sqlite;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The calls of time functions in indexes, generated columns and checks. They must never read the clock, as {@code date(day)} does for the
 * value 'now', because the index would no longer match its table. SQLite enforces that only for its built-in functions.
 */
final class StoredTimeCalls {
    private static final Pattern CALL =
            Pattern.compile("(?i)\\b(" + String.join("|", LogFunctions.TIME_FUNCTIONS) + ")\\s*\\(");
    private static final Pattern EXPRESSION = Pattern.compile("\\b(AS|CHECK)\\s*\\(");

    /** @param mention is in the text of each statement that writes the table. It is empty if a trigger or a foreign key may do that */
    private record Call(
            String table, String mention, @Nullable String rowid, String function, String sql) {}

    private final Database db;
    private final List<Call> calls = new ArrayList<>();

    /** The calls that may have read the clock in this command. */
    private final Set<Call> suspects = new LinkedHashSet<>();

    StoredTimeCalls(Database db) throws SQLException {
        this.db = db;
        for (String[] row : db.rows("SELECT type, tbl_name, sql FROM sqlite_schema WHERE rootpage > 0")) {
            SqlText definition = SqlText.of(row[2]);
            List<SqlText> expressions = row[0].equals("table")
                    ? definition.groups(EXPRESSION)
                    : List.of(SqlText.of(row[2].substring(definition.keywords().indexOf('(') + 1)));
            for (SqlText expression : expressions) {
                for (SqlText call : expression.groups(CALL)) {
                    calls.add(new Call(
                            row[1],
                            mentionOf(row[1]),
                            db.rowidOf(row[1]),
                            call.names().split("\\(", 2)[0].strip(),
                            call.sql()));
                }
            }
        }
    }

    private String mentionOf(String table) throws SQLException {
        long indirect = db.number("""
        SELECT (SELECT count(*) FROM sqlite_schema WHERE type = 'trigger' AND instr(upper(sql), upper(?1)))
             + (SELECT count(*) FROM pragma_foreign_key_list(?1) WHERE on_update != 'NO ACTION' OR on_delete LIKE 'SET%')""", table);
        return indirect == 0 && table.matches("\\w+") ? table.toUpperCase(Locale.ROOT) : "";
    }

    /** @param statement null if it is not known */
    void onClockRead(String function, @Nullable SqlText statement) {
        for (Call call : calls) {
            if (call.function.equalsIgnoreCase(function)
                    && (statement == null
                            || (!statement.verb().equals("SELECT")
                                    && statement.names().contains(call.mention)))) {
                suspects.add(call);
            }
        }
    }

    void onCommand() {
        suspects.clear();
    }

    /**
     * Evaluates the suspected calls again, and throws if one reads the clock.
     *
     * @param changed the changed rows by table, or null to check all calls on all rows
     */
    void check(LogFunctions functions, @Nullable Map<String, ChangedRows> changed) throws SQLException {
        long before = functions.clockReads();
        for (Call call : calls) {
            String scan = "SELECT count(" + call.sql + ") FROM " + SqlText.quote(call.table) + " NOT INDEXED";
            ChangedRows rows = changed == null ? null : changed.get(call.table);
            if (changed == null || (call.rowid == null && suspects.contains(call))) {
                db.number(scan);
            } else if (rows != null && suspects.contains(call)) {
                db.number(scan + " WHERE " + call.rowid + rows.condition());
            }
            if (functions.clockReads() > before) {
                throw SqlRules.refusal(
                        "'now' in " + call.sql,
                        "an index, a generated column or a check of " + call.table
                                + " cannot depend on the time. Store a date");
            }
        }
    }
}
