package io.zab.sqlite;

import io.zab.concurrent.RelayedLogger;
import java.io.DataOutputStream;
import java.io.IOException;
import java.sql.SQLException;
import org.sqlite.SQLiteErrorCode;

/** Checks a database's pages and indexes for a backup, which copies them unread. */
final class Integrity {
    private Integrity() {}

    static void check(Database view, DataOutputStream progress) throws IOException, SQLException {
        progress.write(0);
        view.cancellable().cancelled = () -> {
            try {
                progress.write(0);
                return false;
            } catch (IOException _) {
                return true;
            }
        };
        try {
            for (String finding : view.column("PRAGMA integrity_check")) {
                // Commands can make a full-text index differ from its external content, on all nodes alike.
                if (!finding.equals("ok")
                        && !finding.matches(
                                "(?is)(fts\\d|(malformed|unable to validate the) inverted index|CHECK constraint).*")) {
                    throw corrupt(finding);
                }
            }
        } catch (SQLException e) {
            if (e.getErrorCode() == SQLiteErrorCode.SQLITE_CORRUPT.code) {
                throw corrupt(e.toString());
            } else if (Failures.isLocal(e)) {
                throw e;
            }
            // An expression of the schema fails for some row.
            RelayedLogger.of(Sqlite.class).warn("A backup's integrity check ended early: {}", e.getMessage());
        }
    }

    private static IOException corrupt(String finding) {
        return new IOException(
                "this node's database is corrupt: " + finding.replace('\n', ' ')
                        + ". Take the backup on another node, and repair this one. If it has the last copy, save that with Backups.salvage or Sqlite.export");
    }
}
