package io.zab.sqlite;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteJDBCLoader;
import org.sqlite.core.CoreResultSet;

/** Explains a driver that is too new. Adapting to its fields would not suffice, because 3.55 also changes the results of commands. */
final class DriverVersion {
    private static final Pattern MAJOR_MINOR = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})");
    private static final int NEWEST_MINOR = 54;

    private DriverVersion() {}

    static void warnIfTooNew() {
        if (isTooNew(SQLiteJDBCLoader.getVersion())) {
            LoggerFactory.getLogger(SqliteStateMachine.class)
                    .warn("{}. Otherwise the first prepared statement in a command stops this node", advice());
        }
    }

    /** A repackaged driver may not know its version. */
    static boolean isTooNew(String version) {
        Matcher parts = MAJOR_MINOR.matcher(version);
        return parts.lookingAt()
                && (Integer.parseInt(parts.group(1)) > 3 || Integer.parseInt(parts.group(2)) > NEWEST_MINOR);
    }

    /** Reads a field that 3.55 lacks. The failure stays an {@link Error}, because other nodes may apply the command. */
    static String[] columnsOf(CoreResultSet rows) {
        try {
            return rows.colsMeta;
        } catch (NoSuchFieldError e) {
            throw new LinkageError(advice(), e);
        }
    }

    private static String advice() {
        return "zab-sqlite does not run on sqlite-jdbc " + SQLiteJDBCLoader.getVersion()
                + ". Restart with a version of org.xerial:sqlite-jdbc from 3.49 to 3." + NEWEST_MINOR;
    }
}
