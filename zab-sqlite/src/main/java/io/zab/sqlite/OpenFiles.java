package io.zab.sqlite;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether the names in the folder still lead to the files that the writer has open. It compares file keys, as SQLite does for its
 * locks. It never opens the database itself, because closing that descriptor would drop those locks. Thread-safe.
 */
final class OpenFiles implements Closeable {
    private static final int BLOCK_BYTES = 64 << 10;

    final Path database;
    private final Path wal;
    private final LongSupplier commits;

    /** Both are null on Windows, where an open file cannot be replaced. */
    private final @Nullable Object databaseKey;

    private final @Nullable Object walKey;

    // Guarded by this.
    private final RandomAccessFile openWal;
    private long commitsInPlace;

    /** @param commits counts the writer's commits, and must not block */
    OpenFiles(Path database, LongSupplier commits) throws IOException {
        this.database = database;
        this.wal = database.resolveSibling(Database.FILE + "-wal");
        this.commits = commits;
        databaseKey = keyOf(database);
        walKey = keyOf(wal);
        openWal = new RandomAccessFile(wal.toFile(), "r");
    }

    private static @Nullable Object keyOf(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }

    private static boolean isInPlace(Path file, @Nullable Object key) throws IOException {
        try {
            return key == null || key.equals(keyOf(file));
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    /** Returns whether a new connection would open the writer's files. An I/O error is left for that connection to report. */
    boolean areInPlace() {
        try {
            return isInPlace(database, databaseKey) && isInPlace(wal, walKey);
        } catch (IOException _) {
            return true;
        }
    }

    /** Returns whether their names lead to nothing, or to other files that lack a commit. An I/O error proves nothing. */
    synchronized boolean areStale() {
        long now = commits.getAsLong();
        if (Files.notExists(database) || Files.notExists(wal)) {
            return true;
        }
        try {
            if (!isInPlace(wal, walKey)) {
                // An empty WAL may have been moved into the database since the copy.
                return walDiffers() || (openWal.length() == 0 && now != commitsInPlace);
            }
            if (!isInPlace(database, databaseKey)) {
                return now != commitsInPlace; // SQLite moves these commits into the open file, and then reuses the WAL.
            }
            commitsInPlace = now;
            return false;
        } catch (IOException _) {
            return false;
        }
    }

    private boolean walDiffers() throws IOException {
        try (var named = new RandomAccessFile(wal.toFile(), "r")) {
            long length = openWal.length();
            if (named.length() != length) {
                return true;
            }
            byte[] ours = new byte[BLOCK_BYTES];
            byte[] theirs = new byte[BLOCK_BYTES];
            openWal.seek(0);
            for (long left = length; left > 0; left -= BLOCK_BYTES) {
                int bytes = (int) Math.min(left, BLOCK_BYTES);
                openWal.readFully(ours, 0, bytes);
                named.readFully(theirs, 0, bytes);
                if (!Arrays.equals(ours, 0, bytes, theirs, 0, bytes)) {
                    return true;
                }
            }
            return false;
        }
    }

    @Override
    public synchronized void close() throws IOException {
        openWal.close();
    }
}
