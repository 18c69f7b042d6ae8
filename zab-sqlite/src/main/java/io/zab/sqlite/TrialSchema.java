package io.zab.sqlite;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A schema without rows in memory, on which scripts are compiled before they run. */
final class TrialSchema implements AutoCloseable {
    private static final Set<String> DEFINES = Set.of("CREATE", "ALTER", "DROP", "ANALYZE", "PRAGMA");

    /** A script that does not compile. */
    record Problem(int version, String text) {}

    final Database db;

    private TrialSchema(Database.Setup setup) throws SQLException {
        db = Database.inMemory().with(setup);
    }

    static TrialSchema copyOf(Database source) throws SQLException {
        TrialSchema copy = new TrialSchema(source.setup());
        // SQLite's own tables cannot be created by name.
        copy.run("CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT); ANALYZE; DROP TABLE t");
        for (String definition : source.column(
                "SELECT sql FROM sqlite_schema WHERE sql NOT NULL ORDER BY type != 'table', type = 'trigger', rootpage > 0, rowid")) {
            copy.run(definition); // It fails for a shadow table, which exists by then.
        }
        return copy;
    }

    /** Runs each definition and compiles each other statement. Returns the errors. */
    List<String> run(String script) throws SQLException {
        List<String> errors = new ArrayList<>();
        boolean keysOff = false;
        for (SqlText statement : SqlText.of(script).statements()) {
            try {
                if (SqlRules.setsForeignKeys(statement)) {
                    keysOff = SqlRules.turnsForeignKeysOff(statement);
                } else if (!DEFINES.contains(statement.verb())) {
                    db.execute("PRAGMA foreign_keys = " + !keysOff);
                    db.connection.prepareStatement(statement.sql()).close();
                } else if (!Script.isIgnored(statement)) {
                    db.execute("PRAGMA foreign_keys = OFF");
                    db.execute(statement.sql());
                }
            } catch (SQLException e) {
                if (Failures.isLocal(e)) {
                    throw e;
                }
                errors.add(statement.describe(e));
            }
        }
        db.execute("PRAGMA foreign_keys = ON; PRAGMA legacy_alter_table = OFF");
        return errors;
    }

    /** Any other error may depend on the database, or on the application's functions. */
    static void requireSyntax(Scripts scripts) {
        try (TrialSchema trial = new TrialSchema(_ -> {})) {
            for (int version = 1; version <= scripts.version(); version++) {
                for (String error : trial.run(scripts.text(version))) {
                    if (scripts.rulesOf(version) == Rules.CURRENT
                            && error.matches(
                                    "(?s)[^(]*\\((near .*: syntax error|incomplete input|unrecognized token).*")) {
                        throw new IllegalArgumentException(
                                "Script " + version + " has a syntax error: " + error + ". Correct it");
                    }
                }
            }
        } catch (SQLException e) {
            throw new IllegalStateException("SQLite cannot check the scripts: " + e.getMessage(), e);
        }
    }

    /** Returns the first script after {@code active} that must not become permanent, or null. */
    static @Nullable Problem firstProblem(Database db, Scripts scripts, int active) throws SQLException {
        List<Integer> pending = new ArrayList<>();
        for (int version = active + 1;
                version <= scripts.version() && scripts.rulesOf(scripts.version()) == Rules.CURRENT;
                version++) {
            pending.add(version);
        }
        for (Problem found; (found = attempt(db, scripts, pending)) != null; ) {
            if (scripts.rulesOf(found.version) == Rules.CURRENT && !isCorrectedCopy(db, scripts, pending, found)) {
                return found;
            }
            pending.remove((Integer) found.version);
        }
        return null;
    }

    /** An earlier script may fail on the data, which the first one does not have. Its copy compiles only without it. */
    private static boolean isCorrectedCopy(Database db, Scripts scripts, List<Integer> pending, Problem found)
            throws SQLException {
        int index = pending.indexOf(found.version);
        boolean createsTwice = found.text.contains("already exists") || found.text.contains("duplicate column");
        for (int failed = index - 1; failed >= 0 && pending.get(failed) > 1; failed--) {
            List<Integer> without = new ArrayList<>(pending.subList(0, failed));
            without.add(pending.get(index));
            boolean repeats = createsTwice
                    || SqlText.of(scripts.text(pending.get(failed))).statements().stream()
                            .anyMatch(statement -> found.text.contains(statement.quoted()));
            if (repeats && attempt(db, scripts, without) == null) {
                return true;
            }
        }
        return false;
    }

    private static @Nullable Problem attempt(Database db, Scripts scripts, List<Integer> versions) throws SQLException {
        if (versions.isEmpty()) {
            return null;
        }
        try (TrialSchema trial = copyOf(db)) {
            for (int version : versions) {
                List<String> errors = trial.run(scripts.text(version));
                if (!errors.isEmpty()) {
                    return new Problem(
                            version,
                            "script " + version + " does not compile: " + errors.getFirst()
                                    + ". Correct it, or start the previous release");
                }
            }
            return null;
        }
    }

    @Override
    public void close() throws SQLException {
        db.close();
    }
}
