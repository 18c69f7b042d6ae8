package io.zab.record.view;

import io.zab.codec.ValueShape;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What each collection or array contained when an update first put it, kept across that update's runs. An object that two runs put
 * was captured by the function. If its contents differ, the later run would store the earlier run's changes too.
 */
public final class FirstPuts {
    private static final class FirstPut {
        final @Nullable Object contents;
        int lastRun;

        FirstPut(@Nullable Object contents, int run) {
            this.contents = contents;
            this.lastRun = run;
        }
    }

    private @Nullable Map<Object, FirstPut> parts;
    private int run;
    private boolean changed;

    void beginRun() {
        run++;
        changed = false;
    }

    /** Returns false once this run has put a part that had other contents at its first put in an earlier run. */
    boolean note(ValueShape shape, Object value) {
        shape.visitParts(value, this::notePart);
        return !changed;
    }

    private boolean notePart(Object part, ValueShape shape) {
        if (ValueShape.isUnmodifiable(part)) {
            return true;
        } else if (parts == null) {
            parts = new IdentityHashMap<>(2);
        }
        FirstPut first = parts.get(part);
        if (first != null && first.lastRun == run) {
            return false; // Two puts within one run may differ.
        }
        Object contents = shape.contentsOf(part);
        if (first == null) {
            parts.put(part, new FirstPut(contents, run));
        } else {
            first.lastRun = run;
            changed |= first.contents != null && contents != null && !shape.areSame(first.contents, contents);
        }
        return contents != null;
    }
}
