package io.zab.record.update;

import io.zab.record.state.EntryCost;
import io.zab.record.state.Key;
import io.zab.record.state.Part;
import io.zab.record.state.Span;
import io.zab.record.state.Spans;
import io.zab.record.state.Step;
import io.zab.record.state.Tree;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Measures what a run's writes add to the state that the run has seen, which is that of a batch that it has not joined yet. */
final class Growth {
    /** The most bytes of values that a deletion may rewrite on a low disk. */
    static final int REWRITTEN_BYTES_MAX = 4 << 10;

    private Growth() {}

    /** Returns an upper bound that needs no lookup. */
    static long boundOf(List<Part> parts) {
        long bytes = 0;
        for (Part part : parts) {
            for (Step step : part.steps()) {
                bytes += costOf(step.key(), step.value());
            }
        }
        return bytes;
    }

    /** Returns the change of the record's size, which is negative if it shrinks. */
    static long of(List<Part> parts, Batch<?> seen) {
        long bytes = boundOf(parts);
        for (Part part : parts) {
            Spans deleted = new Spans();
            for (Span span : part.deletions()) {
                Tree entries = seen.entries(part.map());
                bytes -= entries.heapBytes() - span.removeFrom(entries).heapBytes();
                deleted.add(span);
            }
            for (Step step : part.steps()) {
                boolean replaces = step.writes() && !deleted.contains(step.key());
                bytes -= replaces ? costOf(step.key(), seen.find(part.map(), step.key())) : 0;
            }
        }
        return bytes;
    }

    /**
     * Returns whether the writes delete something and add nothing. They may rewrite a few values without enlarging them, as a
     * deletion does that keeps a total or an index.
     */
    static boolean onlyDeletes(List<Part> parts, Batch<?> seen) {
        boolean deletes = false;
        long rewritten = 0;
        for (Part part : parts) {
            deletes |= !part.deletions().isEmpty();
            for (Step step : part.steps()) {
                byte[] value = step.value();
                if (value == null) {
                    deletes |= step.writes();
                    continue;
                }
                byte[] old = seen.find(part.map(), step.key());
                if (old == null || old.length < value.length) {
                    return false;
                }
                rewritten += step.key().bytes().length + value.length;
            }
        }
        return deletes && rewritten <= REWRITTEN_BYTES_MAX;
    }

    private static long costOf(Key key, byte @Nullable [] value) {
        return value == null ? 0 : EntryCost.of(key, value);
    }
}
