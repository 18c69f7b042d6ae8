package io.zab.sqlite;

import io.zab.DatabaseFiles;
import io.zab.Snapshot;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The connections to the database in one folder. */
record OpenDatabase(
        Path folder,
        Writer writer,
        Readers readers,
        WriteAheadLog wal,
        PageFlusher flusher,
        OpenFiles files,
        Connector views) {
    private static final int CACHE_KIB = 16 << 10;

    private static final int SPARE_READERS = 2;

    /** A backup needs two, beside a scan or a flush. */
    private static final int SPARE_VIEWS = 3;

    static OpenDatabase in(Path folder, Migrations migrations, Database.Setup functions, Fsync fsync)
            throws IOException, SQLException {
        Path file = folder.resolve(Database.FILE);
        boolean isNew;
        try (Stream<Path> entries = Files.list(folder)) {
            isNew = entries.findAny().isEmpty();
        }
        // SQLite would delete the WAL of an empty file.
        if (!isNew && (!Files.exists(file) || Files.size(file) == 0)) {
            throw new IOException(
                    file
                            + " is missing or empty. If another state machine wrote this folder, move its data in with Sqlite.file");
        }
        Database db = Database.writable(file).with(functions);
        try {
            db.execute("PRAGMA cache_size = -" + CACHE_KIB + (isNew ? "; PRAGMA auto_vacuum = FULL" : ""));
            WriteAheadLog.enable(db);
            if (isNew) {
                Migrations.createTables(db);
            }
            migrations.verify(db);
            Writer writer = new Writer(db);
            WriteAheadLog wal = new WriteAheadLog(db, folder, fsync);
            writer.beforeWrite = wal::beforeWrite;
            writer.beforeCommand = wal::requireReadable;
            writer.lastCommit.onOverwritten = wal::onFailedSync;
            OpenFiles files = new OpenFiles(file, wal::commits);
            Connector queries = new Connector(files, functions, SPARE_READERS);
            Connector views = new Connector(files, functions, SPARE_VIEWS);
            try {
                queries.openSpares();
                views.openSpares();
            } catch (SQLException e) {
                try (wal;
                        files;
                        views;
                        queries) {
                    throw e;
                }
            }
            Readers readers = new Readers(queries, writer.lastCommit, wal);
            return new OpenDatabase(
                    folder, writer, readers, wal, new PageFlusher(file, views, writer, wal, fsync), files, views);
        } catch (Throwable t) {
            try (db) {
                throw t;
            }
        }
    }

    Database view() throws SQLException {
        return flusher.openView();
    }

    /** Copies to the temporary folder if the data directory is gone. Creating that again would hide its loss. */
    Snapshot snapshot(Fsync fsync) {
        boolean onDataDisk = Files.isDirectory(folder.toAbsolutePath().resolveSibling(""));
        Path place = onDataDisk ? folder : Path.of(System.getProperty("java.io.tmpdir"), "zab-sqlite");
        return DatabaseFiles.snapshot(place, target -> {
            Database view = view();
            return wanted -> {
                try (view) {
                    if (wanted) {
                        Files.createDirectory(target);
                        if (!onDataDisk
                                && target.getFileSystem()
                                        .supportedFileAttributeViews()
                                        .contains("posix")) {
                            Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rwx------"));
                        }
                        SteppedCopy.write(view, target.resolve(Database.FILE), fsync);
                    }
                }
            };
        });
    }

    void commit(byte[] bookmark) throws IOException, SQLException {
        wal.requireNoFailedSync();
        if (writer.commit(bookmark)) {
            readers.onSchemaChange();
        }
        boolean isLarge = wal.afterCommit();
        flusher.afterCommit();
        if (isLarge) {
            readers.revokeOverdue(true);
        }
    }

    <T extends @Nullable Object> T read(Sqlite.Query<T> query) throws SQLException {
        if (!writer.hasUncommittedCommandsOfThisThread()) {
            return readers.run(query, () -> false, writer.isOnApplyThread() ? 0 : Sqlite.WAL_WAIT_NANOS);
        }
        writer.db.execute("PRAGMA query_only = ON");
        try {
            writer.db.statements.setSuspended(true); // The statements of commands follow other rules.
            return new Reader(readers, writer.db, 0, () -> false).lendTo(query);
        } finally {
            writer.db.statements.setSuspended(false);
            writer.db.execute("PRAGMA query_only = OFF");
        }
    }

    Path export(Path file, BooleanSupplier cancelled) throws IOException {
        // SQLite would apply the WAL or journal of an earlier file to the new one.
        for (String suffix : ExistingFile.SUFFIXES) {
            if (Files.exists(Path.of(file + suffix))) {
                throw new FileAlreadyExistsException(file + suffix, null, "it exists. Export to another name");
            }
        }
        Path parent = file.toAbsolutePath().resolveSibling("");
        if (!Files.isDirectory(parent)) {
            throw new IOException("Cannot export to " + file + ": its directory does not exist. Create it first");
        }
        try (ScratchFolder scratch = ScratchFolder.in(parent)) {
            try (Database view = view()) {
                view.copyTo(scratch.database(), null);
            }
            try (Database copy = Database.writable(scratch.database()).with(writer.db.setup())) {
                copy.execute("PRAGMA journal_mode = DELETE; " + Migrations.DROP_TABLES);
            }
            if (!cancelled.getAsBoolean()) {
                Files.move(scratch.database(), file);
                WriteAheadLog.syncFolder(parent);
            }
            return file;
        } catch (SQLException e) {
            throw new IOException("Cannot export to " + file + ": " + e.getMessage(), e);
        }
    }

    /** The writer closes after the readers, so that it can move the WAL into the database. */
    void close() throws IOException, SQLException {
        flusher.stop();
        try (flusher;
                writer;
                wal;
                files;
                views) {
            readers.close();
        }
    }
}
