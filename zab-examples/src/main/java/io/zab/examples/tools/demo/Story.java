package io.zab.examples.tools.demo;

import io.zab.http.internal.page.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Merges the failover steps of all nodes into one readable timeline. */
final class Story {
    private Story() {}

    private record Line(int node, NodeView.Step step) {}

    /**
     * Returns a line for each step since {@code from}.
     *
     * @param from the origin of the printed times; the nodes run on one machine, so their clocks agree
     */
    static List<String> tell(List<NodeView> views, Instant from) {
        List<Line> lines = new ArrayList<>();
        for (NodeView view : views) {
            view.steps().stream()
                    .filter(step -> !step.at().isBefore(from))
                    .forEach(step -> lines.add(new Line(view.id(), step)));
        }
        lines.sort(Comparator.comparing(line -> line.step.at()));
        return lines.stream()
                .map(line -> String.format(
                        Locale.ROOT,
                        "  +%7.1f ms  node %d %s",
                        Duration.between(from, line.step.at()).toNanos() / 1e6,
                        line.node,
                        words(line.node, line.step)))
                .toList();
    }

    static String words(int node, NodeView.Step step) {
        return Step.describe(node, step.kind(), step.peer(), step.epoch(), step.zxid(), step.detail());
    }
}
