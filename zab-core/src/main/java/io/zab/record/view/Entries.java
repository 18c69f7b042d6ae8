package io.zab.record.view;

import io.zab.codec.MapCodec;
import io.zab.record.state.Key;
import io.zab.record.state.Tree;
import org.jspecify.annotations.Nullable;

/** The contents of one map, as all its views share them. Each method that reveals something notes that read. */
sealed interface Entries permits Draft, Frozen {
    MapCodec codec();

    boolean contains(Key key);

    @Nullable
    Object get(Key key);

    /** Returns all keys. Only {@link #valueOf} gives their values. */
    Tree scan();

    /** Returns the value of an entry of a {@link #scan} whose key is still present. */
    Object valueOf(Tree.Node entry);

    /** Returns the keys of an applied state, without the later writes. It notes no read, so check each with {@link #contains}. */
    Tree appliedKeys();

    /** Announces an iterator whose entries the function may keep. Returns the {@code since} of those entries. */
    int beginEntries();

    /** Returns the latest value that was put into an entry, or else {@code earlier}. It never throws. */
    Object refresh(Key key, int since, Object earlier);

    /** Puts a value into an entry. The map does not change if that entry has been removed. */
    void setValue(Key key, int since, Object value);

    /** Throws if the map is read-only. */
    default void requireWritable() {}

    /** Returns whether the key was absent. */
    boolean put(Key key, Object value);

    /** Returns whether the key was present. */
    boolean remove(Key key);

    void clear();

    /** Counts the changes to the set of keys. */
    int modifications();
}
