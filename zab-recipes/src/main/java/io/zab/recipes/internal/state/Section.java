package io.zab.recipes.internal.state;

import io.zab.Snapshot;
import java.io.DataInput;
import java.io.IOException;
import java.util.function.ObjLongConsumer;

/** A piece of the replicated state that snapshots store, usually a {@link Table}. */
public interface Section {
    /** Returns the memory that its rows are charged for. */
    long bytes();

    /** The full name and the charge of each row that has both. */
    interface NamedCharges {
        void forEach(ObjLongConsumer<String> action);
    }

    /** Returns a view that later changes do not affect, so that any thread can read it. */
    default NamedCharges charges() {
        return _ -> {};
    }

    /** Reports the current {@link #charges}, and later each row that is added or, with a negative charge, removed. */
    default void reportTo(ObjLongConsumer<String> ledger) {}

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
