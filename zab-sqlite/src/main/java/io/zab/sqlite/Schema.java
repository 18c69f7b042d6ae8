package io.zab.sqlite;

import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/** What the checks of a command need to know of the schema. */
record Schema(StoredTimeCalls timeCalls, Set<String> shadowTables, boolean defersKeys, boolean hasExternalContent) {
    private static final Pattern CONTENT_OPTION = Pattern.compile("[(,]\\s*CONTENT\\s*=");

    static Schema of(Database db) throws SQLException {
        Set<String> shadowTables = new HashSet<>(db.column("SELECT name FROM pragma_table_list WHERE type = 'shadow'"));
        boolean hasExternalContent = false;
        for (String[] index : db.rows("SELECT name, sql FROM sqlite_schema WHERE sql LIKE 'CREATE VIRTUAL%fts%'")) {
            if (CONTENT_OPTION.matcher(SqlText.of(index[1]).names()).find()) {
                hasExternalContent = true;
                // SQLite goes by the name alone, but such a table is the application's.
                shadowTables.removeIf((index[0] + "_content")::equalsIgnoreCase);
            }
        }
        return new Schema(
                new StoredTimeCalls(db),
                shadowTables,
                db.number("SELECT count(*) FROM sqlite_schema WHERE sql LIKE '%DEFERRED%'") > 0,
                hasExternalContent);
    }
}
