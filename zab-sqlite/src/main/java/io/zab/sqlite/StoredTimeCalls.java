package io.zab.sqlite;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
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

    private record Call(String table, @Nullable String rowid, String sql) {}

    private final Database db;
    private final List<Call> calls = new ArrayList<>();

    StoredTimeCalls(Database db) throws SQLException {
        this.db = db;
        for (String[] row : db.rows("SELECT type, tbl_name, sql FROM sqlite_schema WHERE rootpage > 0")) {
            SqlText definition = SqlText.of(row[2]);
            List<SqlText> expressions = row[0].equals("table")
                    ? definition.groups(EXPRESSION)
                    : List.of(SqlText.of(row[2].substring(definition.keywords().indexOf('(') + 1)));
            for (SqlText expression : expressions) {
                for (SqlText call : expression.groups(CALL)) {
                    calls.add(new Call(row[1], db.rowidOf(row[1]), call.sql()));
                }
            }
        }
    }

    /**
     * Evaluates the calls again, and throws if one reads the clock.
     *
     * @param changed the range of changed rowids by table, or null to check all rows
     */
    void check(LogFunctions functions, @Nullable Map<String, LongSummaryStatistics> changed) throws SQLException {
        long before = functions.clockReads();
        for (Call call : calls) {
            String scan = "SELECT count(" + call.sql + ") FROM " + SqlText.quote(call.table) + " NOT INDEXED";
            LongSummaryStatistics range = changed == null ? null : changed.get(call.table);
            if (changed == null || call.rowid == null) {
                db.number(scan);
            } else if (range != null) {
                db.number(scan + " WHERE " + call.rowid + " BETWEEN ? AND ?", range.getMin(), range.getMax());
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
