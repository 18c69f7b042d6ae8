package io.zab.record.view;

import io.zab.codec.MapCodec;
import io.zab.record.state.Key;
import io.zab.record.state.Part;
import io.zab.record.state.RangeLog;
import io.zab.record.state.Span;
import io.zab.record.state.Step;
import io.zab.record.state.Step.Seen;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Turns what a closed {@link Draft} has noted into its part of a command.
 *
 * @param ranges null if the function has used single keys only
 */
record DraftEffects(
        int map,
        MapCodec codec,
        Source source,
        Map<Key, Slot> slots,
        @Nullable RangeLog ranges) {
    /** Returns what a function that has failed has read. */
    Part reads() {
        List<Step> steps = new ArrayList<>();
        slots.forEach((key, slot) -> addRead(key, slot, steps));
        return partOf(List.of(), steps);
    }

    /** Encodes the writes. A value with the same bytes as before is only a read. */
    Part encode(WriteLimits limits) {
        if (ranges != null && source.hasRanges() && slots.size() >= RemovedRuns.LENGTH_MIN) {
            RemovedRuns.delete(removedKeys(), source.entries(map), ranges);
        }
        List<Step> steps = new ArrayList<>();
        slots.forEach((key, slot) -> {
            Object value = slot.value;
            byte[] stored = isDeleted(key) ? null : slot.stored;
            byte[] bytes = slot.present ? stored : null;
            if (value != null && slot.put) {
                bytes = limits.encode(codec, value, stored);
            } else if (value != null && bytes != null && codec.hasMutableValues()) {
                bytes = limits.encodeIfChanged(codec, value, bytes);
            }
            if (Arrays.equals(bytes, stored)) {
                addRead(key, slot, steps);
            } else {
                steps.add(limits.admit(codec, new Step(key, slot.seen, true, bytes), value));
            }
        });
        return partOf(ranges == null ? List.of() : ranges.deletions(), steps);
    }

    private boolean isDeleted(Key key) {
        return ranges != null && ranges.isDeleted(key);
    }

    /** Returns the stored keys that the function has removed one by one, in ascending order. */
    private List<Key> removedKeys() {
        return slots.entrySet().stream()
                .filter(entry -> !entry.getValue().present && entry.getValue().stored != null)
                .map(Map.Entry::getKey)
                .filter(key -> !isDeleted(key))
                .sorted()
                .toList();
    }

    private boolean isScanned() {
        return ranges != null && (source.hasRanges() ? ranges.isScanned() : ranges.hasReads());
    }

    private Part partOf(List<Span> deletions, List<Step> steps) {
        boolean scanned = isScanned();
        return new Part(map, scanned, ranges == null || scanned ? List.of() : ranges.reads(), deletions, steps);
    }

    private void addRead(Key key, Slot slot, List<Step> steps) {
        boolean covered = ranges != null && (isScanned() || ranges.readAround(key) != null);
        if (!covered && slot.seen != Seen.NOTHING) {
            steps.add(Step.read(key, slot.seen));
        }
    }
}
