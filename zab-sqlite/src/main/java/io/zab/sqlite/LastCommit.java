package io.zab.sqlite;

import java.sql.SQLException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the bookmark of the writer's last commit. A connection that finds another one proves that the open files were overwritten. No
 * whole copy is left then, so the node must stop and replay its log. Thread-safe.
 */
final class LastCommit {
    private record Stored(byte @Nullable [] bookmark) {}

    Consumer<SQLException> onOverwritten = _ -> {};

    /** Null during a commit. Each commit stores a new instance. */
    private volatile @Nullable Stored stored;

    void beginCommit() {
        stored = null;
    }

    void endCommit(byte @Nullable [] bookmark) {
        stored = new Stored(bookmark);
    }

    /**
     * Checks a connection that has no older view. The check passes if a commit overlaps it.
     *
     * @param beginsRead whether to begin a read transaction first
     */
    @SuppressWarnings("ReferenceEquality")
    void requireIn(Database db, boolean beginsRead) throws SQLException {
        Stored expected = stored;
        if (beginsRead) {
            db.beginRead();
        }
        if (expected != null
                && !Long.valueOf(1)
                        .equals(db.calculate("SELECT bookmark IS ? FROM zab_state", (Object) expected.bookmark))
                && stored == expected) {
            var overwritten = new SQLException(
                    "Another program has overwritten the database's files, which now lack the last commit");
            onOverwritten.accept(overwritten);
            throw overwritten;
        }
    }
}
