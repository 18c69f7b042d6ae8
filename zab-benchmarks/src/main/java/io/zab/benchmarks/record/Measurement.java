package io.zab.benchmarks.record;

import io.zab.benchmarks.voter.Bookings.Times;
import io.zab.benchmarks.voter.Bookings.Way;
import java.util.List;

/**
 * One run of a row.
 *
 * @param nodes the results of the nodes that have callers, the leader's first
 */
record Measurement(RecordRow row, Way way, List<Times> nodes) {
    double perSecond() {
        return nodes.stream().mapToDouble(Times::perSecond).sum();
    }

    /** Returns the mean of all nodes' writes. */
    double meanMillis() {
        return nodes.stream()
                        .mapToDouble(node -> node.meanMillis() * node.writes())
                        .sum()
                / nodes.stream().mapToInt(Times::writes).sum();
    }

    /** Returns the mean of the slowest node, divided by that of all. */
    double slowestShare() {
        return nodes.stream().mapToDouble(Times::meanMillis).max().orElseThrow() / meanMillis();
    }

    /** Returns the highest p99 of any node. */
    double p99Millis() {
        return nodes.stream().mapToDouble(Times::p99Millis).max().orElseThrow();
    }
}
