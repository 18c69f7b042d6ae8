package io.zab.recipes.internal.format;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A few disjoint time spans, in order, that cover every occurrence of a job that has ever started. No occurrence
 * inside a span may start.
 *
 * <p>One high-water mark would do for that. But after the clocks had been a year ahead, it would silence the job for a
 * year. The spans keep the gap that such a jump leaves.
 */
public record StartedOccurrences(List<Span> spans) {
    public static final StartedOccurrences NONE = new StartedOccurrences(List.of());
    public static final int SPANS_MAX = 8;

    /** Both ends are included. */
    public record Span(long from, long to) {}

    @Nullable
    public Span covering(long time) {
        for (Span span : spans) {
            if (span.from <= time && time <= span.to) {
                return span;
            }
        }
        return null;
    }

    /** Returns the end of the last span that begins by this time; -1 if there is none. */
    public long lastThrough(long time) {
        return spans.stream()
                .filter(span -> span.from <= time)
                .mapToLong(Span::to)
                .max()
                .orElse(-1);
    }

    /** Adds an occurrence that no span covers. */
    public StartedOccurrences with(long occurrence) {
        List<Span> all = new ArrayList<>(spans);
        all.add(new Span(occurrence, occurrence));
        all.sort(Comparator.comparingLong(Span::from));
        if (all.size() > SPANS_MAX) {
            // Closing a gap in the future skips occurrences that never ran, so that is the last resort.
            int later =
                    (int) all.stream().filter(span -> span.from > occurrence).count();
            int gaps = all.size() - 1 - (2 * later > all.size() ? 0 : later);
            int closed = 0;
            for (int gap = 1; gap < gaps; gap++) {
                if (worth(all, gap, occurrence) < worth(all, closed, occurrence)) {
                    closed = gap;
                }
            }
            Span merged = all.remove(closed + 1);
            all.set(closed, new Span(all.get(closed).from, merged.to));
        }
        return new StartedOccurrences(List.copyOf(all));
    }

    /** A clock that is corrected is most likely to land in a gap that is long compared with its distance from now. */
    private static double worth(List<Span> spans, int gap, long now) {
        long from = spans.get(gap).to;
        long to = spans.get(gap + 1).from;
        return (to - from) / (1.0 + Math.min(Math.abs(now - from), Math.abs(now - to)));
    }
}
