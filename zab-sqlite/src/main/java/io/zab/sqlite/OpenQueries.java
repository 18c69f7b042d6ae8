package io.zab.sqlite;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the views of queries, transactions and cursors, and decides whether the pages that they hold back in the WAL need a
 * {@link PageFlusher}. {@link QueryAdmission} guards it.
 *
 * <p>SQLite syncs the database only after a commit that finds no older view. So short queries that keep overlapping hold back as many pages
 * as one long query.
 */
final class OpenQueries {
    /** Under short queries, a commit soon finds a gap. They need no flush. */
    private static final long LONG_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Start(long number, long nanos, long walBytes) {}

    /** Oldest first. */
    private final Map<Object, Start> open = new LinkedHashMap<>();

    private long begun;

    /** When the oldest query began that a commit has found since the last gap or flush, or null. */
    private @Nullable Long heldSince;

    void add(Object query, long now, long walBytes) {
        open.put(query, new Start(begun++, now, walBytes));
    }

    /** Returns how long the query was open, or null if it was not. */
    @Nullable
    Long remove(Object query, long now) {
        Start start = open.remove(query);
        return start == null ? null : now - start.nanos;
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    /** Requires an open query. */
    long oldestBegan() {
        return oldest().nanos;
    }

    private Start oldest() {
        return open.values().iterator().next();
    }

    /** Returns how many queries have begun. */
    long begun() {
        return begun;
    }

    boolean hasAnyOfTheFirst(long count) {
        return !open.isEmpty() && oldest().number < count;
    }

    void onCommit() {
        if (open.isEmpty()) {
            heldSince = null;
        } else if (heldSince == null) {
            heldSince = oldestBegan();
        }
    }

    void onFlush() {
        heldSince = null;
    }

    /** Returns whether queries have been open for long, or the oldest has seen the WAL grow by more than an ordinary checkpoint. */
    boolean areLong(long now, long walBytes) {
        return !open.isEmpty()
                && (now - (heldSince == null ? oldestBegan() : heldSince) > LONG_NANOS
                        || walBytes - oldest().walBytes > WriteAheadLog.ORDINARY_BYTES);
    }
}
