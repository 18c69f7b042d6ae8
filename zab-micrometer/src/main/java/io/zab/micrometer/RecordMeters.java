package io.zab.micrometer;

import io.micrometer.core.instrument.binder.BaseUnits;
import io.zab.heap.RecordCounts;
import io.zab.heap.SharedHeap;
import java.util.List;

/** The meters of a node's replicated records. A node without a record has none. No tag holds a key. */
final class RecordMeters {
    private RecordMeters() {}

    static void bind(Meters meters, SharedHeap heap) {
        if (heap.counts().isEmpty()) {
            return;
        }
        for (RecordCounts counts : heap.counts()) {
            bindUpdates(meters, counts);
            List<SharedHeap.RecordMap> maps = heap.maps().stream()
                    .filter(map -> map.record().equals(counts.record()))
                    .toList();
            for (int position = 0; position < maps.size(); position++) {
                bindMap(meters, maps.get(position), position, counts);
            }
        }
        meters.gauge("zab.record.limit", BaseUnits.BYTES, "Size of all records at which they stop growing", () -> {
            long bytes = heap.limitBytes();
            return bytes == Long.MAX_VALUE ? Double.NaN : bytes;
        });
    }

    private static void bindUpdates(Meters meters, RecordCounts counts) {
        String record = counts.record();
        meters.gauge("zab.record.version", "The record's active version", counts::activeVersion, "record", record);
        for (RecordCounts.Outcome outcome : RecordCounts.Outcome.values()) {
            meters.total(
                    "zab.record.updates",
                    "Updates of a record made on this node, by outcome",
                    counts,
                    all -> all.updates(outcome),
                    "record",
                    record,
                    "outcome",
                    outcome.label());
        }
        meters.totalTime(
                "zab.record.function",
                "Runs of the updates' functions on this node, including repeated ones",
                counts,
                RecordCounts::runs,
                RecordCounts::runNanos,
                "record",
                record);
    }

    private static void bindMap(Meters meters, SharedHeap.RecordMap map, int position, RecordCounts counts) {
        String[] tags = {"record", map.record(), "map", map.map()};
        meters.gauge("zab.record.entries", "Entries of a record's map", map.entries()::getAsLong, tags);
        meters.gauge("zab.record.bytes", "Estimated heap that a record's map takes", map.bytes()::getAsLong, tags);
        meters.total(
                "zab.record.conflicts",
                "Batches of this node's updates that ran again because of this map",
                counts,
                all -> all.conflicts(position),
                tags);
    }
}
