package io.zab.sqlite;

import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decides which statements may run. It checks the text, because the driver has no authorizer and a pragma acts when it is prepared. */
final class SqlRules {
    /** A command may turn these on. They are turned off after it. */
    static final List<String> COMMAND_PRAGMAS =
            List.of("DEFER_FOREIGN_KEYS", "LEGACY_ALTER_TABLE", "RECURSIVE_TRIGGERS");

    static final List<String> STORED_PRAGMAS = List.of("APPLICATION_ID", "USER_VERSION");

    private static final Set<String> SCHEMA_PRAGMAS = Set.of(
            "TABLE_INFO",
            "TABLE_XINFO",
            "TABLE_LIST",
            "INDEX_INFO",
            "INDEX_XINFO",
            "INDEX_LIST",
            "FOREIGN_KEY_LIST",
            "FOREIGN_KEY_CHECK");
    private static final Pattern PRAGMA =
            Pattern.compile("\\s*PRAGMA\\s+(?:MAIN\\s*\\.\\s*)?(\\w+)\\s*([=(].*)?", Pattern.DOTALL);
    private static final Pattern WRITE = Pattern.compile("\\b(INTO|UPDATE|DELETE)\\b");
    private static final Pattern ON = Pattern.compile("\\W*(ON|1|TRUE|YES)[\\s)]*");
    private static final Pattern TO_SAVEPOINT = Pattern.compile("\\s*ROLLBACK\\s+(TRANSACTION\\s+)?TO\\b");
    private static final Pattern TEMPORARY = Pattern.compile(
            "\\s*(ANALYZE\\s+TEMP\\b|CREATE\\s+(TEMP|(VIRTUAL\\s+)?\\w+\\s+(IF\\s+NOT\\s+EXISTS\\s+)?TEMP\\s*\\.))");
    private static final Pattern LOCAL_NAME = Pattern.compile(
            "\\b(?:ZAB_(?:STATE|SCRIPTS|COMMAND|LOCAL_\\w+)|DBSTAT|FTS3_TOKENIZER|FTS5_SOURCE_ID|PRAGMA_(\\w+))\\b");

    private static final Pattern TARGET = Pattern.compile(
            "\\b(?:INTO|UPDATE(?:\\s+OR\\s+\\w+)?|DELETE\\s+FROM|TABLE(?:\\s+IF\\s+EXISTS)?)\\s+(?:MAIN\\s*\\.\\s*)?(\\w+)");

    private SqlRules() {}

    static SQLException refusal(String what, String why) {
        return new SQLException(what + " is refused: " + why);
    }

    /** Throws unless the statement has the same effect on every node, and none outside its command. */
    static void checkWrite(SqlText statement) throws SQLException {
        String verb = statement.verb();
        if (statement.sql().indexOf(0) >= 0) {
            throw refusal("A NUL character", "SQLite would ignore the text after it. Pass the value as a parameter");
        }
        switch (verb) {
            case "SELECT",
                    "VALUES",
                    "WITH",
                    "INSERT",
                    "REPLACE",
                    "UPDATE",
                    "DELETE",
                    "DROP",
                    "ALTER",
                    "REINDEX",
                    "SAVEPOINT",
                    "RELEASE" -> {}
            case "CREATE", "ANALYZE" -> {
                if (TEMPORARY.matcher(statement.names()).lookingAt()) {
                    throw refusal(
                            "TEMP", "a restart would lose a temporary object. Create an ordinary one, and drop it");
                }
            }
            case "BEGIN", "COMMIT", "END", "ROLLBACK" -> {
                if (!TO_SAVEPOINT.matcher(statement.keywords()).lookingAt()) {
                    throw refusal(
                            verb,
                            "each command is one transaction. Throw an SQLException to undo it, or use a savepoint");
                }
            }
            case "PRAGMA" -> {
                Matcher pragma = pragma(statement);
                if (!isReplicated(pragma.group(1)) || turnsForeignKeysOff(statement)) {
                    throw refusal(statement.sql().strip(), "it concerns only one node's connection or file. Remove it");
                }
            }
            case "VACUUM" ->
                throw refusal(verb, "each commit already returns the free pages. For a copy, use Sqlite.export");
            case "ATTACH", "DETACH" -> throw refusal(verb, "only one database is replicated. Move the tables into it");
            default ->
                throw refusal(
                        "A statement that starts with \"" + verb + "\"", "a command cannot run it. Check its syntax");
        }
        checkNames(statement.names());
    }

    /** A virtual table caches its shadow tables, so it would notice a direct change only after a restart. */
    static void checkTargets(SqlText statement, Set<String> shadowTables) throws SQLException {
        for (Matcher target = TARGET.matcher(statement.names()); !shadowTables.isEmpty() && target.find(); ) {
            String table = statement.sql().substring(target.start(1), target.end(1));
            if (shadowTables.stream().anyMatch(table::equalsIgnoreCase)) {
                throw refusal("A change to " + table, "it belongs to a virtual table. Change that instead");
            }
        }
    }

    private static void checkNames(String names) throws SQLException {
        // The pattern is too slow to run on each statement.
        if (names.contains("ZAB_") || names.contains("DBSTAT") || names.contains("FTS") || names.contains("PRAGMA_")) {
            for (Matcher name = LOCAL_NAME.matcher(names); name.find(); ) {
                if (name.group(1) == null || (!isReplicated(name.group(1)) && isPragma(name.group(1)))) {
                    throw refusal(
                            name.group().toLowerCase(Locale.ROOT),
                            "the name belongs to zab, or its values differ between nodes. Use it only in a query");
                }
            }
        }
    }

    private static boolean isPragma(String name) {
        try (Database scratch = Database.inMemory()) {
            return scratch.number("SELECT count(*) FROM pragma_pragma_list WHERE upper(name) = ?", name) > 0;
        } catch (SQLException e) {
            throw new IllegalStateException("SQLite cannot list its pragmas", e);
        }
    }

    private static boolean isReplicated(String pragma) {
        return SCHEMA_PRAGMAS.contains(pragma)
                || STORED_PRAGMAS.contains(pragma)
                || COMMAND_PRAGMAS.contains(pragma)
                || pragma.equals("FOREIGN_KEYS");
    }

    static boolean setsForeignKeys(SqlText statement) {
        Matcher pragma = PRAGMA.matcher(statement.names());
        return pragma.matches() && pragma.group(1).equals("FOREIGN_KEYS") && pragma.group(2) != null;
    }

    static boolean turnsForeignKeysOff(SqlText statement) throws SQLException {
        return setsForeignKeys(statement)
                && !ON.matcher(pragma(statement).group(2)).matches();
    }

    /** Throws if the statement could end a query's transaction, or change its pooled connection. */
    static void checkRead(SqlText statement) throws SQLException {
        boolean reads = switch (statement.verb()) {
            case "SELECT", "VALUES" -> true;
            case "WITH" -> !WRITE.matcher(statement.keywords()).find();
            case "EXPLAIN" -> !statement.keywords().contains("PRAGMA");
            case "PRAGMA" -> {
                Matcher pragma = pragma(statement);
                yield pragma.group(2) == null
                        || SCHEMA_PRAGMAS.contains(pragma.group(1))
                        || pragma.group(1).matches("(QUICK|INTEGRITY)_CHECK");
            }
            default -> false;
        };
        if (!reads) {
            throw refusal(statement.verb(), "a query is read-only. Check its syntax, or propose a command");
        }
    }

    private static Matcher pragma(SqlText statement) throws SQLException {
        Matcher pragma = PRAGMA.matcher(statement.names());
        if (!pragma.matches()) {
            throw refusal(statement.sql().strip(), "it is not a pragma of the main database. Check its syntax");
        }
        return pragma;
    }
}
