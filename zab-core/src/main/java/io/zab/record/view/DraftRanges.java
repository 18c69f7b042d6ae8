package io.zab.record.view;

import io.zab.record.state.Key;
import io.zab.record.state.RangeLog;
import io.zab.record.state.Tree.Node;
import org.jspecify.annotations.Nullable;

/** The ranges of one {@link Draft}. The latest cursor enters the log only when that is needed, so a step of a loop costs two stores. */
final class DraftRanges {
    private final RangeLog log = new RangeLog();
    private @Nullable Walk walk;
    private @Nullable Node last;

    /** @param last null if the cursor has found the end */
    @SuppressWarnings("ReferenceEquality")
    void pass(Walk cursor, @Nullable Node last) {
        if (cursor != walk) {
            log();
        }
        this.walk = cursor;
        this.last = last;
    }

    /** Returns the log with all reads so far. */
    RangeLog log() {
        if (walk != null) {
            log.read(walk.through(last));
            walk = null;
            last = null;
        }
        return log;
    }

    boolean isDeleted(Key key) {
        return log.isDeleted(key);
    }

    /** Returns whether a read of this key would add no dependence. */
    boolean covers(Key key) {
        return (walk != null && walk.through(last).contains(key)) || log.isDeleted(key) || log.readAround(key) != null;
    }
}
