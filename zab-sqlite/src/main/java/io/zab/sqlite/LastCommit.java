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
     * Returns whether a connection sees the last commit, or a commit overlaps this check.
     *
     * @param beginsRead whether to begin a read transaction first
     */
    @SuppressWarnings("ReferenceEquality")
    boolean isIn(Database db, boolean beginsRead) throws SQLException {
        Stored expected = stored;
        if (beginsRead) {
            db.beginRead();
        }
        return expected == null
                || Long.valueOf(1)
                        .equals(db.calculate("SELECT bookmark IS ? FROM zab_state", (Object) expected.bookmark))
                || stored != expected;
    }

    /** Like {@link #isIn}, for a connection that can have no older view. It stops the node and throws instead of returning false. */
    void requireIn(Database db, boolean beginsRead) throws SQLException {
        if (!isIn(db, beginsRead)) {
            var overwritten = new SQLException(
                    "Another program has overwritten the database's files, which now lack the last commit");
            onOverwritten.accept(overwritten);
            throw overwritten;
        }
    }
}
