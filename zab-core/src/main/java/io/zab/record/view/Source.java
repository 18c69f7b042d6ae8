package io.zab.record.view;

import io.zab.record.state.Key;
import io.zab.record.state.Tree;
import org.jspecify.annotations.Nullable;

/** The maps that a function begins with. */
public interface Source {
    byte @Nullable [] find(int map, Key key);

    /** Returns a whole map, which can cost more than finding a few keys. The revisions of its cells have no meaning. */
    Tree entries(int map);

    /** Returns whether a command may carry ranges. Otherwise a read of one is a scan, and its deletion a removal of each key. */
    default boolean hasRanges() {
        return true;
    }

    /** Returns a whole map without the writes that are not applied yet, if that costs less. */
    default Tree appliedEntries(int map) {
        return entries(map);
    }
}
