package io.zab.record.view;

import io.zab.record.state.Key;
import io.zab.record.state.Span;

/** Learns what is read of a record that never changes. Any thread that uses the record calls it. */
public interface ReadObserver {
    ReadObserver NONE = new ReadObserver() {};

    default void onKey(int map, Key key) {}

    default void onRange(int map, Span span) {}
}
