package io.zab.record.view;

import io.zab.codec.MapCodec;
import io.zab.record.state.Key;
import io.zab.record.state.Span;
import io.zab.record.state.Tree;
import org.jspecify.annotations.Nullable;

/** The contents of one map, as all its views share them. A method that reveals a single key notes that read. */
sealed interface Entries permits Draft, Frozen {
    MapCodec codec();

    boolean contains(Key key);

    @Nullable
    Object get(Key key);

    /** Returns all keys. It notes no read, so the caller must note what it reveals. Only {@link #valueOf} gives their values. */
    Tree keys();

    /** Returns false if nothing depends on what is read. */
    boolean notesReads();

    /** Notes a read of the keys and values in a range. */
    void noteContents(Span span);

    /** Notes a read of the number of keys in a range. */
    void noteSize(Span span);

    /**
     * Notes how far a cursor has read.
     *
     * @param last null if it has found the end
     * @param since the {@link #modifications} of the keys that it walks
     */
    void notePassed(Walk walk, Tree.@Nullable Node last, int since);

    /** Returns the value of an entry of {@link #keys} whose key is still present. */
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

    void clear(Span span);

    /** Counts the changes to the set of keys. */
    int modifications();
}
