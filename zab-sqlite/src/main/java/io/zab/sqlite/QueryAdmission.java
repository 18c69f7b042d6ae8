package io.zab.sqlite;

import static io.zab.sqlite.WriteAheadLog.KEPT_BYTES;
import static io.zab.sqlite.WriteAheadLog.LARGE_BYTES;
import static io.zab.sqlite.WriteAheadLog.ORDINARY_BYTES;

import io.zab.concurrent.Pinned;
import java.io.IOException;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the open views of a database, and delays new queries until SQLite can reset a large WAL. Thread-safe.
 *
 * <p>While the WAL is large, a new query waits for the open ones, for at most a third of its deadline. Above twice that size, a query whose
 * deadline leaves time for a long query may wait until the others have ended. No query waits for a scan or a copy.
 *
 * <p>The monitor of the {@link WriteAheadLog} guards all fields, so that no query or write begins during a reset.
 */
final class QueryAdmission {
    /** Flushes can fill every gap between queries that cannot wait for them, and SQLite needs a gap to reset the WAL. */
    private static final int LATE_FLUSHES_MAX = 2;

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final WriteAheadLog wal;
    private final OpenQueries queries = new OpenQueries();

    /** The open views of copies and scans, and the pin of a flush. */
    private int copies;

    /** Whether one of those views is the pin of a flush for queries. No query waits for any other. */
    private boolean flushesForQueries;

    /** Whether that flush follows one that has copied a large WAL, so that queries which passed it have prevented a reset. */
    private boolean flushIsRepeated;

    /** How much of the WAL the last flush has copied. */
    private long flushedBytes;

    /** How many flushes for queries have begun after earlier ones had copied twice the size of a large WAL. */
    private int lateFlushes;

    /** The longest query that has ended since the WAL was last small. */
    private long longestNanos;

    QueryAdmission(WriteAheadLog wal) {
        this.wal = wal;
    }

    // ---- Queries

    /**
     * Overlapping queries keep SQLite from ever reusing the WAL. So while that is large, a new query waits for the open ones, unless one of
     * them has already run far longer than any other. A query that may be long also waits for their flush, because it would fill the next gap.
     * Short queries pass the first flush, but wait for a repeated one, because together they fill every gap too.
     *
     * @param waitNanos a third of the query's time. If the WAL keeps growing, a query that may be one of the long ones waits longer
     */
    void admit(Object query, long waitNanos, BooleanSupplier cancelled) throws SQLException {
        var arrival = new Arrival(query, waitNanos, cancelled);
        while (!Pinned.callLocked(wal, arrival::tryAdmit)) {
            LockSupport.parkNanos(this, POLL_NANOS);
        }
    }

    /** A query that asks for admission. */
    private final class Arrival {
        private final Object query;
        private final long waitNanos;
        private final BooleanSupplier cancelled;
        private @Nullable Long until;

        Arrival(Object query, long waitNanos, BooleanSupplier cancelled) {
            this.query = query;
            this.waitNanos = waitNanos;
            this.cancelled = cancelled;
        }

        /** Returns false if a virtual thread must wait. It does so without the monitor, because the open queries may need its carrier. */
        boolean tryAdmit() throws SQLException {
            long now = System.nanoTime();
            long end = until != null ? until : now + allowedNanos();
            until = end;
            try {
                for (; awaitsReset(waitNanos); now = System.nanoTime()) {
                    long oldest = queries.isEmpty() ? now : queries.oldestBegan();
                    long left = Math.min(end - now, oldest + Math.max(SECOND, 2 * longestNanos) - now);
                    if (left <= 0 || cancelled.getAsBoolean()) {
                        break;
                    } else if (!hasViews() && !wal.isWriting()) {
                        wal.resetIfUnread();
                    } else if (Thread.currentThread().isVirtual()
                            && !Thread.currentThread().isInterrupted()) {
                        return false;
                    } else {
                        TimeUnit.NANOSECONDS.timedWait(wal, Math.min(left, SECOND / 10));
                    }
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } catch (IOException e) {
                throw new SQLException("Cannot read the size of the WAL: " + e, e);
            }
            wal.requireReadable();
            queries.add(query, now, wal.bytes());
            return true;
        }

        private long allowedNanos() {
            return wal.bytes() > 2 * LARGE_BYTES && mayBeLong(waitNanos)
                    ? Math.max(waitNanos, 2 * longestNanos)
                    : waitNanos;
        }
    }

    private boolean mayBeLong(long waitNanos) {
        return waitNanos > longestNanos / 3;
    }

    private boolean awaitsReset(long waitNanos) {
        boolean awaitsFlush = flushesForQueries && (flushIsRepeated || mayBeLong(waitNanos));
        return wal.needsReset() && copies <= (awaitsFlush ? 1 : 0);
    }

    void release(Object query) {
        Pinned.runLocked(wal, () -> {
            Long nanos = queries.remove(query, System.nanoTime());
            if (nanos != null && wal.bytes() > KEPT_BYTES) {
                longestNanos = Math.max(longestNanos, nanos);
            }
            if (flushesForQueries || wal.bytes() > KEPT_BYTES) {
                wal.notifyAll();
            }
        });
    }

    // ---- The WAL, which holds its monitor during these calls

    boolean hasViews() {
        return !queries.isEmpty() || copies != 0;
    }

    void onCommit() {
        queries.onCommit();
    }

    void onReset() {
        flushedBytes = 0;
        lateFlushes = 0;
    }

    void onSmallWal() {
        longestNanos = 0;
    }

    // ---- Flushes

    void countCopies(int change) {
        synchronized (wal) {
            copies += change;
        }
    }

    /** Returns whether queries hold pages back that neither a running flush nor that of an open scan will take. */
    boolean needsFlush() {
        synchronized (wal) {
            return copies == 0 && isHeldBack();
        }
    }

    private boolean isHeldBack() {
        return wal.bytes() - flushedBytes > ORDINARY_BYTES
                && lateFlushes < LATE_FLUSHES_MAX
                && queries.areLong(System.nanoTime(), wal.bytes());
    }

    /** Notes that the pin serves the open queries, and returns the argument for {@link #awaitQueries}. */
    long beginFlushForQueries() {
        synchronized (wal) {
            flushesForQueries = true;
            flushIsRepeated = flushedBytes > LARGE_BYTES;
            lateFlushes += flushedBytes > 2 * LARGE_BYTES ? 1 : 0;
            return queries.begun();
        }
    }

    /** Waits until that many of the first queries have ended. Their deadlines bound the wait, and closing the database interrupts it. */
    void awaitQueries(long count) throws InterruptedException {
        synchronized (wal) {
            while (queries.hasAnyOfTheFirst(count)) {
                wal.wait();
            }
        }
    }

    /** Notes how much of the WAL a flush has copied, and returns whether queries hold back so much more that they need another. */
    boolean onCopied(long copiedBytes) {
        synchronized (wal) {
            flushedBytes = copiedBytes;
            queries.onFlush();
            return isHeldBack();
        }
    }

    void onUnpinned() {
        synchronized (wal) {
            flushesForQueries = false;
            queries.onFlush();
            wal.notifyAll();
        }
    }
}
