package io.zab.benchmarks;

/**
 * One line of a result table.
 *
 * @param first zab
 * @param second Curator or the bare log
 */
record Comparison(Kind kind, String label, Variant first, Variant second) {
    enum Kind {
        /** zab against Curator, under load. */
        THROUGHPUT,
        /** zab against Curator, with one event per repetition. */
        EVENT,
        /** A recipe of zab against the bare log, under the same load. */
        OVERHEAD
    }
}
