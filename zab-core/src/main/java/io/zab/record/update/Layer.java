package io.zab.record.update;

import io.zab.record.state.Key;
import io.zab.record.state.Part;
import io.zab.record.state.PatchFormat;
import io.zab.record.state.RangeLog;
import io.zab.record.state.RangeRead;
import io.zab.record.state.Span;
import io.zab.record.state.Spans;
import io.zab.record.state.Step;
import io.zab.record.state.Step.Seen;
import io.zab.record.state.Tree;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The reads and writes of consecutive runs, merged into those of one command. */
final class Layer {
    /** What the runs have done to one map. */
    private static final class Merged {
        final Map<Key, Step> steps = new LinkedHashMap<>();

        /** Null while they have used single keys only. */
        @Nullable
        RangeLog ranges;

        boolean isDeleted(Key key) {
            return ranges != null && ranges.isDeleted(key);
        }

        List<Span> deletions() {
            return ranges == null ? List.of() : ranges.deletions();
        }
    }

    private final Map<Integer, Merged> maps = new TreeMap<>();

    /** At least what the runs add to the record's size. */
    long growthBytes;

    /** Whether each run that writes has been checked to be a deletion. */
    boolean onlyDeletes;

    /** Adds a part of the next run. Only the first use of a key reads it from below this layer. */
    void add(Part part) {
        Merged merged = maps.computeIfAbsent(part.map(), _ -> new Merged());
        if (!part.deletions().isEmpty()) {
            Spans deleted = new Spans();
            part.deletions().forEach(deleted::add);
            merged.steps.replaceAll((key, step) -> deleted.contains(key) ? Step.read(key, step.seen()) : step);
        }
        for (Step step : part.steps()) {
            Step earlier = merged.steps.get(step.key());
            if (earlier == null || step.writes()) {
                Seen seen =
                        earlier != null ? earlier.seen() : merged.isDeleted(step.key()) ? Seen.NOTHING : step.seen();
                merged.steps.put(step.key(), new Step(step.key(), seen, step.writes(), step.value()));
            }
        }
        if (part.scanned() || !part.ranges().isEmpty() || !part.deletions().isEmpty()) {
            merged.ranges = merged.ranges == null ? new RangeLog() : merged.ranges;
            addRanges(part, merged.ranges);
        }
    }

    private static void addRanges(Part part, RangeLog ranges) {
        if (part.scanned()) {
            ranges.scan();
        }
        for (RangeRead range : part.ranges()) {
            if (range.sizeOnly()) {
                ranges.readSize(range.span());
            } else {
                ranges.read(range.span());
            }
        }
        part.deletions().forEach(ranges::delete);
    }

    /** Returns how much the ranges of these parts would grow in a command, by being split around this layer's deletions. */
    long splitBytes(List<Part> parts) {
        long bytes = 0;
        for (Part part : parts) {
            Merged merged = part.ranges().isEmpty() ? null : maps.get(part.map());
            if (merged != null && merged.ranges instanceof RangeLog ranges) {
                for (RangeRead range : part.ranges()) {
                    long split = 0;
                    for (Span piece : ranges.piecesOf(range.span())) {
                        split += PatchFormat.sizeOfRead(piece);
                    }
                    bytes += Math.max(0, split - PatchFormat.sizeOfRead(range.span()));
                }
            }
        }
        return bytes;
    }

    /** Returns the write that decides a key's value, or null if this layer leaves the key as it is below. */
    @Nullable
    Step writeOf(int map, Key key) {
        Merged merged = maps.get(map);
        if (merged == null) {
            return null;
        }
        Step step = merged.steps.get(key);
        if (step != null && step.writes()) {
            return step;
        }
        return merged.isDeleted(key) ? new Step(key, Seen.NOTHING, true, null) : null;
    }

    Tree applyTo(int map, Tree below) {
        Merged merged = maps.get(map);
        return merged == null
                ? below
                : new Part(map, false, List.of(), merged.deletions(), merged.steps.values()).applyTo(below, 0);
    }

    /** @param below what the first run saw, in which the ranges are counted */
    List<Part> parts(Overlay below) {
        List<Part> parts = new ArrayList<>(maps.size());
        maps.forEach((map, merged) -> {
            if (merged.ranges instanceof RangeLog ranges) {
                List<RangeRead> counted = new ArrayList<>(ranges.reads());
                if (!counted.isEmpty()) {
                    Tree keys = below.entries(map);
                    counted.replaceAll(range -> range.countedIn(keys));
                }
                parts.add(new Part(map, ranges.isScanned(), counted, ranges.deletions(), merged.steps.values()));
            } else {
                parts.add(Part.ofKeys(map, merged.steps.values()));
            }
        });
        return parts;
    }
}
