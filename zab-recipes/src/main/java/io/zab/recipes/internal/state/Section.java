package io.zab.recipes.internal.state;

import io.zab.Snapshot;
import java.io.DataInput;
import java.io.IOException;

/** A piece of the replicated state that snapshots store, usually a {@link Table}. */
public interface Section {
    /** Returns the memory that its rows are charged for. */
    long bytes();

    /** Returns a view that later changes do not affect. */
    Snapshot snapshot();

    /** Reads a snapshot without changing the state, and returns the action that installs it. */
    Runnable read(DataInput in) throws IOException;

    void clear();

    /** See {@link Table#since}. */
    default int firstVersion() {
        return 1;
    }

    /** See {@link Table#optional}. */
    default boolean isOptional() {
        return false;
    }

    int size();
}
