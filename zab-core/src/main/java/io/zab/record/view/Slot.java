package io.zab.record.view;

import io.zab.record.state.Step.Seen;
import org.jspecify.annotations.Nullable;

/** What one run of a function has found under a key, and has left there. Its {@link Draft} guards it. */
final class Slot {
    final Seen seen;

    /** The value that a write would replace, unless its range has been deleted since. */
    final byte @Nullable [] stored;

    /** Null if the key is absent, or its stored value is not kept. */
    @Nullable
    Object value;

    boolean present;
    boolean put;

    Slot(Seen seen, byte @Nullable [] stored) {
        this.seen = seen;
        this.stored = stored;
        this.present = stored != null;
    }
}
