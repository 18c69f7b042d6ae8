package io.zab.micrometer;

import io.micrometer.core.instrument.binder.BaseUnits;
import io.zab.heap.SharedHeap;

/** The meters of a node's replicated records. A node without a record has none. */
final class RecordMeters {
    private RecordMeters() {}

    static void bind(Meters meters, SharedHeap heap) {
        if (heap.maps().isEmpty()) {
            return;
        }
        for (SharedHeap.RecordMap map : heap.maps()) {
            meters.gauge(
                    "zab.record.bytes",
                    "Estimated heap that a record's map takes",
                    map.bytes()::getAsLong,
                    "record",
                    map.record(),
                    "map",
                    map.map());
        }
        meters.gauge("zab.record.limit", BaseUnits.BYTES, "Size of all records at which they stop growing", () -> {
            long bytes = heap.limitBytes();
            return bytes == Long.MAX_VALUE ? Double.NaN : bytes;
        });
    }
}
