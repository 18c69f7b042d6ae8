package io.zab.sqlite;

import io.zab.concurrent.RelayedLogger;
import io.zab.concurrent.Waiting;
import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.sqlite.SQLiteErrorCode;

/**
 * Writes the pages that a scan, copy or query has held back in the WAL to the database, and fsyncs them beside the apply thread. Otherwise
 * the next commit would wait for one random write per page, and no lease would be renewed meanwhile. Thread-safe.
 *
 * <p>SQLite syncs the database and reuses the WAL only after a checkpoint that reaches the WAL's end. So the finished view stays open as
 * a <em>pin</em>, at least one commit behind. A round syncs the WAL, moves the pin forward, copies the pages up to it, and syncs the
 * database. After the last round the pin closes, and SQLite's own checkpoint and fsyncs find little to do.
 *
 * <p>A query's view cannot become the pin, because SQLite ends it at a cursor's last row or at an error. So a commit that finds long queries
 * opens a pin beside them, and the rounds begin when they have ended.
 *
 * <p>Invariant: the pin stays open unless each fsync has succeeded. A system may report a write error only once, and SQLite would then
 * discard the WAL, which has the only durable copy of the pages.
 */
final class PageFlusher implements AutoCloseable {
    private static final Logger LOG = RelayedLogger.of(SqliteStateMachine.class);

    /** Less than this is not worth another round. */
    private static final long REMAINDER_BYTES = 1 << 20;

    private static final int FRAME_HEADER_BYTES = 24;

    /** Flushes can fill every gap between scheduled views, and SQLite needs a gap to reset the WAL. A backup has two views. */
    private static final int LATE_VIEWS_MAX = 4;

    /** After a flush has failed, commits do not try another for this long. Each attempt logs a warning. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Path file;
    private final Connector views;
    private final Writer writer;
    private final WriteAheadLog wal;
    private final QueryAdmission admission;
    private final Fsync fsync;

    /** How many views in a row have begun on a large WAL and held pages back. */
    private final AtomicLong lateViews = new AtomicLong();

    private volatile long retryAt = System.nanoTime();

    /** Whether queries held many pages back from the last round. They may have ended since. */
    private volatile boolean heldByQueries;

    // Guarded by this.
    private @Nullable Database pin;
    private @Nullable Thread thread;

    /** Whether another view, which may have held pages back from this round, has ended. */
    private boolean again;

    private boolean stopped;

    /** Closing any descriptor of the database drops SQLite's POSIX locks, so this one stays open for longer than all connections. */
    private @Nullable AsynchronousFileChannel pages;

    PageFlusher(Path file, Connector views, Writer writer, WriteAheadLog wal, Fsync fsync) {
        this.file = file;
        this.views = views;
        this.writer = writer;
        this.wal = wal;
        admission = wal.admission;
        this.fsync = fsync;
    }

    /** Opens a view for a scan or a copy. Closing it starts a flush if it has held pages back, and fails if an fsync has failed. */
    Database openView() throws SQLException {
        wal.requireReadable();
        long commits = wal.commits();
        boolean late = wal.isLarge();
        if (!late) {
            lateViews.set(0);
        }
        Database view = views.openView(writer.lastCommit);
        admission.countCopies(1);
        view.closer = () -> {
            view.closer = () -> {};
            boolean heldPages = wal.commits() != commits && wal.bytes() > WriteAheadLog.ORDINARY_BYTES;
            // A simulation does everything on its apply thread, and gets no second one.
            boolean wanted = heldPages && !writer.isOnApplyThread();
            long lateInARow = wanted && late ? lateViews.incrementAndGet() : 0;
            if (!wanted || lateInARow > LATE_VIEWS_MAX) {
                release(view);
            } else {
                start(view, 0);
            }
            wal.requireReadable(); // The view may have read the pages of an fsync that has failed since it began.
        };
        return view;
    }

    /** Opens a pin if queries hold many pages back. Apply thread. */
    void afterCommit() {
        if (System.nanoTime() - retryAt >= 0 && admission.needsFlush()) {
            try {
                Database view = views.openView(writer.lastCommit);
                long queries = admission.beginFlushForQueries();
                admission.countCopies(1);
                start(view, queries);
            } catch (SQLException | RuntimeException e) {
                warnOfDelay(e); // The commit has succeeded, so this must not stop the node.
            }
        }
    }

    /** Makes the view the pin, or releases it. The first round waits for that many of the first queries. */
    private synchronized void start(Database view, long queries) throws SQLException {
        if (stopped || pin != null) {
            release(view); // The next round must not find it open.
            again = true;
            return;
        }
        view.cancelled = () -> false;
        try {
            if (pages == null) {
                pages = AsynchronousFileChannel.open(file, StandardOpenOption.WRITE);
            }
            AsynchronousFileChannel channel = pages;
            thread = Thread.ofPlatform()
                    .daemon()
                    .name("zab-sqlite-flush")
                    .unstarted(() -> flush(view, channel, queries));
            thread.start();
            pin = view;
        } catch (IOException | OutOfMemoryError e) {
            warnOfDelay(e);
            admission.onUnpinned();
            release(view);
        }
    }

    private void flush(Database view, AsynchronousFileChannel channel, long queries) {
        try {
            do {
                admission.awaitQueries(queries);
                runRounds(view, channel);
                queries = heldByQueries ? admission.beginFlushForQueries() : 0;
            } while (!finish(false));
            return;
        } catch (InterruptedException _) {
            // The writer's last checkpoint does the rest.
        } catch (Throwable t) {
            if (t instanceof IOException || Failures.has(t, SQLiteErrorCode.SQLITE_IOERR_FSYNC)) {
                wal.onFailedSync(t);
                LOG.error("Cannot sync {} or its WAL, so this node stops. Check the data disk", file, t);
            } else {
                warnOfDelay(t); // SQLite repeats a copy that has failed, for example on a full disk.
            }
        }
        finish(true);
    }

    /**
     * Each round handles the commits during the one before. The rounds end unless each leaves clearly less than the one before, because
     * the WAL grows for as long as they run.
     */
    private void runRounds(Database view, AsynchronousFileChannel channel)
            throws IOException, ExecutionException, InterruptedException {
        long left = Long.MAX_VALUE;
        long before;
        do {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            wal.syncFile(); // The checkpoint would do this while commits wait.
            long copied = wal.betweenCommits(() -> copyPages(view));
            fsync.force(file, channel);
            before = Math.min(left, copied);
            left = wal.bytes() - copied;
        } while (left > REMAINDER_BYTES && left < before * 3 / 4);
    }

    /** Returns the WAL's size. Only the writer's connection checkpoints, so no checkpoint runs beside a commit. */
    private long copyPages(Database view) throws SQLException {
        view.update("ROLLBACK");
        view.beginRead();
        // This commit changes nothing, but leaves the pin behind the WAL's end.
        writer.db.execute("PRAGMA main.user_version = " + writer.db.number("PRAGMA main.user_version"));
        long frames = Long.parseLong(
                writer.db.rows("PRAGMA main.wal_checkpoint(PASSIVE)").getFirst()[2]);
        heldByQueries = admission.onCopied(frames * (FRAME_HEADER_BYTES + writer.db.number("PRAGMA main.page_size")));
        return wal.bytes();
    }

    /** Returns false if more rounds are needed. */
    private synchronized boolean finish(boolean givesUp) {
        boolean ends = givesUp || !(again || heldByQueries);
        again = false;
        if (ends && !wal.hasFailed()) {
            unpin();
        }
        return ends;
    }

    private synchronized void unpin() {
        Database view = pin;
        pin = null;
        try {
            if (view != null) {
                release(view);
            }
        } catch (SQLException e) {
            LOG.warn("Cannot close a view of {}. Restart this node if its WAL keeps growing", file, e);
        }
        admission.onUnpinned();
    }

    private void release(Database view) throws SQLException {
        try {
            views.release(view);
        } finally {
            admission.countCopies(-1);
        }
    }

    private void warnOfDelay(Throwable cause) {
        retryAt = System.nanoTime() + RETRY_NANOS;
        LOG.warn(
                "Cannot write the pages of {} in the background, so the next commit may be slow: {}",
                file,
                cause.toString());
    }

    synchronized boolean isPinned() {
        return pin != null;
    }

    private boolean endsWithinASecond() {
        Thread running;
        synchronized (this) {
            running = thread;
        }
        return running == null || Waiting.forEnd(running, System.nanoTime() + TimeUnit.SECONDS.toNanos(1));
    }

    /** Waits only for an fsync in flight. The writer's last checkpoint would wait for the same pages, and must not run if they are lost. */
    void stop() {
        synchronized (this) {
            stopped = true;
            if (thread != null) {
                thread.interrupt();
            }
        }
        while (!endsWithinASecond()) {
            LOG.debug("Closing {} waits for an fsync", file);
        }
    }

    /** Call it after the writer has closed. A remaining pin is read-only, so it leaves the WAL for the next start. */
    @Override
    public synchronized void close() throws IOException {
        unpin();
        if (pages != null) {
            pages.close();
        }
    }
}
