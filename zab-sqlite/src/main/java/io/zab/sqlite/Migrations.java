package io.zab.sqlite;

import io.zab.Transaction;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A release's scripts, and the module's two tables, which record the scripts that a database has had and its bookmark. Immutable. */
final class Migrations {
    static final String DROP_TABLES = "DROP TABLE IF EXISTS zab_state; DROP TABLE IF EXISTS zab_scripts";

    private static final Logger LOG = LoggerFactory.getLogger(SqliteStateMachine.class);
    private static final int FORMAT = 1;
    private static final Pattern MISSING = Pattern.compile(
            "(?:no such column:|no such table:|has no column named) \"?(?:\\w+\\.)*(\\w+)",
            Pattern.UNICODE_CHARACTER_CLASS);

    private final List<String> scripts;

    Migrations(List<String> scripts) {
        this.scripts = List.copyOf(scripts);
        for (int version = 1; version <= count(); version++) {
            try {
                Script.parse(script(version));
            } catch (SQLException e) {
                throw new IllegalArgumentException("Script " + version + " cannot be replicated. " + e.getMessage(), e);
            }
        }
    }

    int count() {
        return scripts.size();
    }

    String script(int version) {
        return version <= count() ? scripts.get(version - 1) : "";
    }

    private String hash(int version) {
        return HexFormat.of()
                .formatHex(LogFunctions.sha256().digest(script(version).getBytes(StandardCharsets.UTF_8)));
    }

    static void createTables(Database db) throws SQLException {
        db.execute("""
                BEGIN;
                CREATE TABLE zab_state (format INTEGER, bookmark BLOB, checksum INTEGER);
                CREATE TABLE zab_scripts (version INTEGER PRIMARY KEY, sha256 TEXT, failure TEXT)""");
        db.execute("INSERT INTO zab_state VALUES (" + FORMAT + ", NULL, 0); COMMIT");
    }

    /** Throws unless this release has the scripts that the database has had. */
    void verify(Database db) throws SQLException, IOException {
        long format = db.number("SELECT format FROM zab_state");
        if (format != FORMAT) {
            throw new IOException("The database has format " + format + " of zab-sqlite, but this release reads "
                    + FORMAT + ". Upgrade zab");
        }
        for (String[] row : db.rows("SELECT version, sha256 FROM zab_scripts ORDER BY version")) {
            int version = Integer.parseInt(row[0]);
            if (!hash(version).equals(row[1])) {
                throw new IOException(
                        "Script " + version + (version > count() ? " is missing" : " was edited") + ", but version "
                                + version
                                + " is already active. The data is intact, so do not replace it. Start a release with the original script, and put changes into a new one");
            }
        }
        failures(db)
                .forEach((version, failure) ->
                        LOG.warn("Script {} had failed, and was rolled back: {}", version, failure));
    }

    static SortedMap<Integer, String> failures(Database db) throws SQLException {
        SortedMap<Integer, String> failures = new TreeMap<>();
        db.rows("SELECT version, failure FROM zab_scripts WHERE failure NOT NULL")
                .forEach(row -> failures.put(Integer.valueOf(row[0]), row[1]));
        return Collections.unmodifiableSortedMap(failures);
    }

    /** Omits the text of a failure, which depends on SQLite's version. */
    static String history(Database db) throws SQLException {
        return String.join(",", db.column("SELECT sha256 || (failure IS NULL) FROM zab_scripts ORDER BY version"));
    }

    /**
     * Throws if a command has failed for lack of a name that a pending script has. The old release's code cannot know that name, so its
     * nodes may have applied the command. A name from the command itself or from a failed script is missing on those nodes too.
     */
    void requireSameRejection(Database db, SQLException cause, Transaction command) {
        Matcher missing = MISSING.matcher(String.valueOf(cause.getMessage()));
        if (!missing.find()
                || StandardCharsets.UTF_8
                        .decode(command.payload().duplicate().rewind())
                        .toString()
                        .contains(missing.group(1))) {
            return;
        }
        Predicate<String> hasName =
                Pattern.compile("(?iU)\\b" + missing.group(1) + "\\b").asPredicate();
        try {
            if (failures(db).keySet().stream().map(this::script).anyMatch(hasName)) {
                return;
            }
            for (int next = (int) db.number("SELECT max(version) FROM zab_scripts") + 1; next <= count(); next++) {
                if (hasName.test(script(next))) {
                    throw new IllegalStateException(
                            "apply uses " + missing.group(1) + ", but script " + next
                                    + " has not run. Undo the release, and use that name only for commands of version "
                                    + next,
                            cause);
                }
            }
        } catch (SQLException e) {
            throw new IllegalStateException("Cannot read zab_scripts: " + e.getMessage(), e);
        }
    }

    void migrate(Writer writer, int target, Transaction activation) throws SQLException {
        int before = (int) writer.db.number("SELECT max(version) FROM zab_scripts");
        String skipped = null;
        for (int next = before + 1; next <= target; next++) {
            int version = next;
            String failure = skipped != null ? skipped : attempt(writer, version, activation);
            writer.run(activation, version, command -> {
                record(writer.db, version, failure);
                return true;
            });
            if (failure != null) {
                LOG.error(
                        "Script {} has changed nothing on any node: {}. Leave it as it is, and release a corrected copy as a new version",
                        version,
                        failure);
                // The next script might drop the data that this one should have copied. A new database has none to
                // lose.
                if (skipped == null && before > 0) {
                    skipped = "it was skipped, because script " + version + " of the same upgrade failed";
                }
            }
        }
    }

    private @Nullable String attempt(Writer writer, int version, Transaction activation) {
        try {
            writer.run(activation, version, command -> {
                new Script(writer.db).run(script(version), command);
                return true;
            });
            return null;
        } catch (SQLException e) {
            return String.valueOf(e.getMessage());
        }
    }

    void record(Database db, int version, @Nullable String failure) throws SQLException {
        db.update("INSERT INTO zab_scripts VALUES (?, ?, ?)", version, hash(version), failure);
    }
}
