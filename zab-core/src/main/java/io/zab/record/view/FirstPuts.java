package io.zab.record.view;

import io.zab.codec.ValueShape;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What each collection or array contained when an update first put it, kept across that update's runs. An object that two runs put
 * was captured by the function. If the function has changed it, the later run would store that change too.
 *
 * <p><b>Invariant:</b> a change counts as the function's only if it happened during a run, to an object that is not thread-safe.
 */
public final class FirstPuts {
    private static final class FirstPut {
        final Object part;
        final ValueShape shape;
        final @Nullable Object contents;

        /** The contents at the start of this run, or at the first put if that came later. */
        @Nullable
        Object atStart;

        boolean changedByFunction;
        int lastRun;

        FirstPut(Object part, ValueShape shape, int run) {
            this.part = part;
            this.shape = shape;
            this.contents = shape.contentsOf(part);
            this.atStart = contents;
            this.lastRun = run;
        }

        /** Notes whether this run has changed the part, and returns its contents. */
        @Nullable
        Object observe() {
            Object now = shape.contentsOf(part);
            changedByFunction |= differ(atStart, now);
            return now;
        }

        boolean differ(@Nullable Object before, @Nullable Object after) {
            return before != null && after != null && !shape.areSame(before, after);
        }
    }

    private @Nullable Map<Object, FirstPut> parts;
    private int run;
    private boolean changed;

    void beginRun() {
        run++;
        changed = false;
        if (parts != null) {
            parts.forEach((part, first) -> first.atStart = first.shape.contentsOf(part));
        }
    }

    void endRun() {
        if (parts != null) {
            parts.values().forEach(FirstPut::observe);
        }
    }

    /** Returns false once this run has put a part that the function has changed since its first put in an earlier run. */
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
        if (first == null) {
            first = new FirstPut(part, shape, run);
            parts.put(part, first);
            return first.contents != null;
        } else if (first.lastRun == run) {
            return false; // Two puts within one run may differ.
        }
        first.lastRun = run;
        Object contents = first.observe();
        changed |= first.changedByFunction && first.differ(first.contents, contents);
        return contents != null;
    }
}
