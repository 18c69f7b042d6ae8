package io.zab.examples.tools.demo;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The writes with an unknown outcome.
 *
 * @param all the writes; may be empty
 */
record Unknowns(List<Unknown> all) {
    private static final int LISTED_MAX = 50;

    /**
     * Returns whether each write went to a node that was killed before it responded. A node that stays up should always
     * learn the outcome of its requests.
     */
    boolean good() {
        return notKilled().isEmpty();
    }

    List<Unknown> notKilled() {
        return all.stream().filter(unknown -> !unknown.killed()).toList();
    }

    /** Prints the writes whose node was not killed. */
    void list(Consumer<String> out) {
        List<Unknown> bad = notKilled();
        bad.stream().limit(LISTED_MAX).forEach(unknown -> out.accept(unknown.toString()));
        if (bad.size() > LISTED_MAX) {
            out.accept("... and " + (bad.size() - LISTED_MAX) + " more of that kind");
        }
    }

    /** Formats the counts by node as readable text. */
    String text() {
        if (all.isEmpty()) {
            return "unknown=0";
        }
        List<Unknown> bad = notKilled();
        return "unknown=" + all.size()
                + (bad.isEmpty()
                        ? " (all at killed nodes: " + text(all) + ")"
                        : " (" + bad.size() + " AT NODES NOT KILLED: " + text(bad) + ")");
    }

    private static String text(List<Unknown> some) {
        return counts(some).entrySet().stream()
                .map(entry -> entry.getValue() + " at node " + entry.getKey())
                .collect(Collectors.joining(", "));
    }

    /** Returns the number of writes sent to each node. */
    Map<Integer, Long> byNode() {
        return counts(all);
    }

    private static Map<Integer, Long> counts(List<Unknown> some) {
        return some.stream().collect(Collectors.groupingBy(Unknown::node, TreeMap::new, Collectors.counting()));
    }
}
