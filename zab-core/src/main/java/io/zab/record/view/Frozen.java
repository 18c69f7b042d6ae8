package io.zab.record.view;

import io.zab.codec.MapCodec;
import io.zab.record.state.Cell;
import io.zab.record.state.Key;
import io.zab.record.state.Span;
import io.zab.record.state.Tree;
import org.jspecify.annotations.Nullable;

/** A map that never changes. It decodes a value for each read, so any threads may share it. */
record Frozen(int map, MapCodec codec, Tree entries, ReadObserver observer) implements Entries {
    private @Nullable Cell find(Key key) {
        observer.onKey(map, key);
        return entries.get(key);
    }

    @Override
    public boolean contains(Key key) {
        return find(key) != null;
    }

    @Override
    public @Nullable Object get(Key key) {
        Cell cell = find(key);
        return cell == null ? null : codec.decodeValue(cell.value(), false);
    }

    @Override
    public Tree keys() {
        return entries;
    }

    @Override
    public boolean notesReads() {
        return !observer.equals(ReadObserver.NONE);
    }

    @Override
    public void noteContents(Span span) {
        observer.onRange(map, span);
    }

    @Override
    public void noteSize(Span span) {
        observer.onRange(map, span);
    }

    @Override
    public void notePassed(Walk walk, Tree.@Nullable Node last, int since) {
        observer.onPassed(map, walk, last);
    }

    @Override
    public Object valueOf(Tree.Node entry) {
        return codec.decodeValue(entry.value().value(), false);
    }

    @Override
    public Tree appliedKeys() {
        return entries;
    }

    @Override
    public int beginEntries() {
        return 0;
    }

    @Override
    public Object refresh(Key key, int since, Object earlier) {
        return earlier;
    }

    @Override
    public void setValue(Key key, int since, Object value) {
        throw readOnly();
    }

    @Override
    public void requireWritable() {
        throw readOnly();
    }

    @Override
    public boolean put(Key key, Object value) {
        throw readOnly();
    }

    @Override
    public boolean remove(Key key) {
        throw readOnly();
    }

    @Override
    public void clear(Span span) {
        throw readOnly();
    }

    @Override
    public int modifications() {
        return 0;
    }

    private UnsupportedOperationException readOnly() {
        return new UnsupportedOperationException(
                codec.name() + " is read-only here. Change it in a function that you pass to update or execute");
    }
}
