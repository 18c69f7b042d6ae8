package io.zab.sqlite;

import io.zab.release.Releases;
import java.sql.SQLException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteJDBCLoader;

/** Refuses a driver that does not link. The module uses its internal members, which any release may remove. */
final class DriverVersion {
    private static final Logger LOG = LoggerFactory.getLogger(SqliteStateMachine.class);
    private static final Pattern MAJOR_MINOR = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})");
    private static final int NEWEST_MINOR = 55;
    private static final String ADVICE = "Use a version of org.xerial:sqlite-jdbc from 3.49 to 3." + NEWEST_MINOR;

    private static volatile boolean linked;

    private DriverVersion() {}

    /** Throws what would otherwise stop the node at a later command, after a rollout has seen it ready and has moved on. */
    static void check() {
        Releases.requireOne();
        String version = SQLiteJDBCLoader.getVersion();
        try {
            if (!linked && loadsNativeLibrary()) {
                DriverTrial.run();
                linked = true;
            }
        } catch (SQLException | RuntimeException | LinkageError e) {
            Throwable missing = Failures.linkageErrorIn(e);
            if (missing != null) {
                throw new IllegalStateException(
                        "zab-sqlite does not run on sqlite-jdbc " + version + ": " + missing + ". " + ADVICE, e);
            }
            LOG.debug("The trial of sqlite-jdbc {} has ended early", version, e);
        }
        if (isTooNew(version)) {
            LOG.warn(
                    "zab-sqlite is not tested with sqlite-jdbc {}, so commands may have other results. {}",
                    version,
                    ADVICE);
        }
    }

    /** Only the first connection explains why the library does not load, so the trial must not be that one. */
    private static boolean loadsNativeLibrary() {
        try {
            return SQLiteJDBCLoader.initialize();
        } catch (Exception _) {
            return false;
        }
    }

    /** A repackaged driver may not know its version. */
    static boolean isTooNew(String version) {
        Matcher parts = MAJOR_MINOR.matcher(version);
        return parts.lookingAt()
                && (Integer.parseInt(parts.group(1)) > 3 || Integer.parseInt(parts.group(2)) > NEWEST_MINOR);
    }
}
