package io.zab.sqlite;

import io.zab.Transaction;
import java.nio.charset.StandardCharsets;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.CoreStatement;
import org.sqlite.core.DB;

/**
 * A failure in a command that a pending script might explain. The previous release cannot know that script, so its nodes may have
 * applied the command, and this node must not go on without it.
 *
 * @param column the label or index that the command asked a result set for, or null
 */
record EarlyUse(SqlText statement, @Nullable Object column, Throwable failure) {
    private static final Pattern MISSING = Pattern.compile(
            "(?:no such column:|no such table:|has no column named) [\"']?(?:\\w+\\.)*(\\w+)",
            Pattern.UNICODE_CHARACTER_CLASS);

    /** Throws if a pending script explains the failure. SQL from the command itself or for a failed script fails in both releases. */
    void check(Database db, Scripts scripts, int active, Transaction command) throws SQLException {
        if (statement.verb().equals("PRAGMA")) {
            return; // It would act when it is compiled.
        }
        String missing = missingName();
        if (failure.toString().contains("foreign key mismatch")
                || (column == null
                        && missing != null
                        && !mentions(statement.sql(), missing)
                        && failure instanceof SQLException)) {
            return; // A key, a trigger or a view is broken, whatever the release.
        }
        List<String> now = columns(db);
        boolean byMapper = !(failure instanceof SQLException) && mentions(failure.toString(), "(column|field)s?");
        if ((now != null && column == null && !byMapper)
                || (now == null && contains(command, statement.sql().strip()))) {
            return;
        }
        try (TrialSchema trial = TrialSchema.copyOf(db)) {
            for (int failed : Migrations.failures(db).keySet()) {
                if (explains(trial, scripts.text(failed), now)) {
                    return;
                }
            }
        }
        try (TrialSchema trial = TrialSchema.copyOf(db)) {
            for (int next = active + 1; next <= scripts.version(); next++) {
                if (explains(trial, scripts.text(next), now)) {
                    throw new IllegalStateException(
                            "apply failed because script " + next + " has not run: " + statement.describe(failure)
                                    + ". Undo the release, and use that script only for commands of version " + next,
                            failure);
                }
            }
        }
    }

    /** Returns whether it lacks a table or column that the command does not name. */
    boolean lacksOwnName(Transaction command) {
        String missing = missingName();
        return column == null && missing != null && !contains(command, missing);
    }

    private @Nullable String missingName() {
        Matcher missing = MISSING.matcher(failure.toString());
        return missing.find() ? missing.group(1) : null;
    }

    private static boolean contains(Transaction command, String text) {
        return StandardCharsets.UTF_8
                .decode(command.payload().duplicate().rewind())
                .toString()
                .contains(text);
    }

    private boolean explains(TrialSchema trial, String script, @Nullable List<String> now) throws SQLException {
        String missing = missingName();
        if (!trial.run(script).isEmpty() && missing != null && mentions(script, missing)) {
            return true; // The script has a mistake, so only its text shows what it should create.
        }
        List<String> then = columns(trial.db);
        if (then == null || now == null) {
            return then != null;
        } else if (column instanceof Integer index) {
            return index > now.size() && index <= then.size();
        }
        // A library's mapper names a missing column after its property.
        String wanted = String.valueOf(column != null ? column : failure).replace("_", "");
        return then.stream()
                .anyMatch(name -> !now.contains(name) && mentions(wanted, Pattern.quote(name.replace("_", ""))));
    }

    private static boolean mentions(String text, String word) {
        return Pattern.compile("(?iU)\\b" + word + "\\b").matcher(text).find();
    }

    /** Returns null if the statement does not compile. */
    private @Nullable List<String> columns(Database db) throws SQLException {
        try (PreparedStatement compiled = db.connection.prepareStatement(statement.sql())) {
            String[] names = ((CoreStatement) compiled).pointer.safeRun(DB::column_names);
            return List.of(names);
        } catch (SQLException e) {
            if (Failures.isLocal(e)) {
                throw e;
            }
            return null;
        }
    }
}
