package io.zab.sqlite;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;

/**
 * Makes SQLite's WAL durable on request, and keeps it small.
 *
 * <p>With {@code synchronous=NORMAL}, a commit does not fsync, but SQLite syncs the database before it reuses the WAL. So each commit is
 * durable once the WAL is. SQLite holds no lock on that file that closing a second descriptor could release.
 */
final class WriteAheadLog implements Closeable {
    private static final long KEPT_BYTES = 8 << 20;
    private static final long LARGE_BYTES = 32 << 20;
    private static final long BYTES_PER_MILLI_OF_WAIT = 256 << 10;
    private static final long WAIT_MILLIS_MAX = 1_000;

    private final Database db;
    private final Path folder;

    /** It stays open, so it also reports a write error that SQLite's automatic checkpoint has ignored. An interrupt does not close it. */
    private final AsynchronousFileChannel file;

    private long truncateAbove = LARGE_BYTES;

    WriteAheadLog(Database db, Path folder) throws IOException {
        this.db = db;
        this.folder = folder;
        file = AsynchronousFileChannel.open(folder.resolve(Database.FILE + "-wal"), StandardOpenOption.WRITE);
    }

    static void enable(Database db) throws SQLException {
        db.execute("PRAGMA synchronous = NORMAL; PRAGMA checkpoint_fullfsync = ON; PRAGMA journal_size_limit = "
                + KEPT_BYTES);
        if (!"wal".equals(db.value("PRAGMA journal_mode = WAL"))) {
            throw new SQLException("SQLite cannot use a WAL here. Put the data directory on a local file system");
        }
    }

    /** Any thread. */
    void sync() throws IOException {
        file.force(true);
        syncFolder(folder);
    }

    static void syncFolder(Path folder) throws IOException {
        // Windows cannot open a folder.
        if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            try (var entries = AsynchronousFileChannel.open(folder, StandardOpenOption.READ)) {
                entries.force(true);
            }
        }
    }

    /** Overlapping queries keep SQLite from ever reusing the WAL, unless the writer waits for them. */
    void afterCommit() throws IOException, SQLException {
        long bytes = file.size();
        if (bytes <= LARGE_BYTES) {
            truncateAbove = LARGE_BYTES;
        } else if (bytes > truncateAbove) {
            int usual = db.connection.getBusyTimeout();
            db.connection.setBusyTimeout((int) Math.min(WAIT_MILLIS_MAX, bytes / BYTES_PER_MILLI_OF_WAIT));
            db.execute("PRAGMA main.wal_checkpoint(TRUNCATE)");
            db.connection.setBusyTimeout(usual);
            truncateAbove = file.size() * 3 / 2;
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
