package io.zab.record.view;

import io.zab.record.state.Span;
import io.zab.record.state.Tree.Node;
import org.jspecify.annotations.Nullable;

/** The way of one cursor through a range. Two cursors never share one, so it is compared by identity. */
public final class Walk {
    private final Span bounds;
    private final boolean descending;

    Walk(Span bounds, boolean descending) {
        this.bounds = bounds;
        this.descending = descending;
    }

    /** Returns the range from the start through an entry, or through the end if that is null. */
    public Span through(@Nullable Node last) {
        return last == null ? bounds : descending ? bounds.from(last.key()) : bounds.until(Span.after(last.key()));
    }
}
