package io.zab.examples.demo;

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
        String detail = step.detail().isEmpty() ? "" : " (" + step.detail() + ")";
        String words = switch (step.kind()) {
            case "HANDING_OVER" -> "holds back new writes until transfer target " + step.peer() + " catches up";
            case "HAND_OVER_GIVEN_UP" -> "stays leader: node " + step.peer() + " cannot take over";
            case "HANDED_OVER" -> "transfers leadership";
            case "LOOKING" ->
                step.peer() == null
                        ? "has no leader and starts an election"
                        : step.peer() == node
                                ? "is named the next leader"
                                : "learns that node " + step.peer() + " is the next leader";
            case "LOG_SETTLED" -> "has synced its log and can vote";
            case "VOTED" -> "votes for node " + step.peer();
            case "ELECTED" -> "has the votes of a quorum";
            case "FOLLOWING" -> "follows node " + step.peer();
            case "EPOCH_CHOSEN" -> "chooses epoch " + step.epoch();
            case "EPOCH_PROMISED" -> "has durably accepted epoch " + step.epoch();
            case "ADOPTING" -> "adopts a newer history from node " + step.peer();
            case "HISTORY_FIXED" -> "begins epoch " + step.epoch() + " with the history up to " + step.zxid();
            case "SYNCHRONISING" -> "synchronises node " + step.peer();
            case "ESTABLISHED" -> "is the established leader: a quorum has stored the record of epoch " + step.epoch();
            case "UP_TO_DATE" -> "is synchronised";
            case "READY" -> "is ready";
            case "FIRST_WRITE" -> "has applied the first write of epoch " + step.epoch() + ", " + step.zxid();
            default -> step.kind();
        };
        return words + detail;
    }
}
