package io.zab.record.update;

import io.zab.record.state.Cell;
import io.zab.record.state.Key;
import io.zab.record.state.Part;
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
        boolean scanned;
        boolean cleared;
    }

    private final Map<Integer, Merged> maps = new TreeMap<>();

    /** At least what the runs add to the record's size. */
    long growthBytes;

    /** Whether each run that writes has been checked to be a deletion. */
    boolean onlyDeletes;

    /** Adds a part of the next run. Only the first use of a key reads it from below this layer. */
    void add(Part part) {
        Merged merged = maps.computeIfAbsent(part.map(), _ -> new Merged());
        boolean readsBelow = !merged.cleared;
        merged.scanned |= readsBelow && part.scanned();
        if (part.cleared()) {
            merged.cleared = true;
            merged.steps.replaceAll((key, step) -> Step.read(key, step.seen()));
        }
        for (Step step : part.steps()) {
            Step earlier = merged.steps.get(step.key());
            if (earlier == null || step.writes()) {
                Seen seen = earlier != null ? earlier.seen() : readsBelow ? step.seen() : Seen.NOTHING;
                merged.steps.put(step.key(), new Step(step.key(), seen, step.writes(), step.value()));
            }
        }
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
        return merged.cleared ? new Step(key, Seen.NOTHING, true, null) : null;
    }

    Tree applyTo(int map, Tree below) {
        Merged merged = maps.get(map);
        return merged == null ? below : apply(partOf(map, merged), below);
    }

    static Tree apply(Part part, Tree below) {
        Tree entries = part.cleared() ? Tree.empty() : below;
        for (Step step : part.steps()) {
            byte[] value = step.value();
            if (step.writes()) {
                entries = value == null ? entries.remove(step.key()) : entries.put(step.key(), new Cell(0, value));
            }
        }
        return entries;
    }

    List<Part> parts() {
        List<Part> parts = new ArrayList<>(maps.size());
        maps.forEach((map, merged) -> parts.add(partOf(map, merged)));
        return parts;
    }

    private static Part partOf(int map, Merged merged) {
        return new Part(map, merged.scanned, merged.cleared, merged.steps.values());
    }
}
