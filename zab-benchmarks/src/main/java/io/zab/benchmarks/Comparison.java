package io.zab.benchmarks;

/**
 * One line of a result table.
 *
 * @param first zab, or the smaller size
 * @param second Curator, the bare log, or the larger size
 */
record Comparison(Kind kind, String label, Variant first, Variant second) {
    enum Kind {
        /** zab against Curator, under load. */
        THROUGHPUT,
        /** zab against Curator, with one event per repetition. */
        EVENT,
        /** A recipe of zab against the bare log, under the same load. */
        OVERHEAD,
        /** zab with little data against zab with much. */
        SCALING,
        /** The same, with one event per repetition. */
        SCALING_EVENT;

        boolean isEvent() {
            return this == EVENT || this == SCALING_EVENT;
        }

        boolean isScaling() {
            return this == SCALING || this == SCALING_EVENT;
        }
    }

    Comparison withKind(Kind other) {
        return new Comparison(other, label, first, second);
    }
}
