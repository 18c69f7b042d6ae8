package io.zab.record.view;

import io.zab.record.state.Key;
import io.zab.record.state.Span;
import io.zab.record.state.Tree;
import org.jspecify.annotations.Nullable;

/** Learns what is read of a record that never changes. Any thread that uses the record calls it. */
public interface ReadObserver {
    ReadObserver NONE = new ReadObserver() {};

    default void onKey(int map, Key key) {}

    default void onRange(int map, Span span) {}

    /** Reports that a cursor has read {@code walk.through(last)}, which includes all that it has read before. */
    default void onPassed(int map, Walk walk, Tree.@Nullable Node last) {}
}
