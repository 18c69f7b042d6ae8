package io.zab.record.state;

import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * What a losing command has read, by map and by the hash of each key. A collision only delays a writer.
 *
 * @param marks each has the map's position above its lowest 33 bits, which are a hash or {@link #WHOLE_MAP}. Never modified
 */
record Reservation(NavigableSet<Long> marks) {
    private static final long WHOLE_MAP = 1L << 32;

    /** A part with more keys reserves its whole map, so that the replicated queue stays small. */
    private static final int KEYS_MAX = 256;

    static Reservation of(List<Part> parts) {
        NavigableSet<Long> marks = new TreeSet<>();
        for (Part part : parts) {
            // A range can move between two runs, as the head of a queue does, so its bounds would protect nothing.
            boolean hasRanges = !part.ranges().isEmpty() || !part.deletions().isEmpty();
            if (part.scanned() || hasRanges || part.steps().size() > KEYS_MAX) {
                marks.add(startOf(part.map()) | WHOLE_MAP);
            } else {
                part.steps().forEach(step -> marks.add(markOf(part, step)));
            }
        }
        return new Reservation(marks);
    }

    private static long startOf(int map) {
        return (long) map << 33;
    }

    private static long markOf(Part part, Step step) {
        return startOf(part.map()) | Integer.toUnsignedLong(step.key().storedHash());
    }

    /** Returns whether a part writes something that is reserved. A hash does not show whether a deleted range has its key. */
    boolean isWrittenBy(Part part) {
        if (!part.deletions().isEmpty()) {
            return covers(startOf(part.map()) | WHOLE_MAP);
        }
        return part.steps().stream().anyMatch(step -> step.writes() && covers(markOf(part, step)));
    }

    boolean overlaps(Reservation other) {
        return other.marks.stream().anyMatch(this::covers);
    }

    private boolean covers(long mark) {
        long start = startOf((int) (mark >>> 33));
        return (mark & WHOLE_MAP) == 0
                ? marks.contains(mark) || marks.contains(start | WHOLE_MAP)
                : !marks.subSet(start, true, mark, true).isEmpty();
    }
}
