package io.zab.examples.tools.demo;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a node's {@code /status} that the demo uses.
 *
 * @param id the node's id
 * @param leads whether the node is the leader and is ready
 * @param ready whether the node is ready
 * @param epoch the epoch in which the node leads or follows
 * @param missing why the node is not ready, or null
 * @param steps the steps of its recent failovers, oldest first
 */
record NodeView(
        int id,
        boolean leads,
        boolean ready,
        long epoch,
        @Nullable String missing,
        List<Step> steps) {
    /**
     * One step of a failover.
     *
     * @param at when it happened
     * @param kind the name of its {@link io.zab.FailoverStep.Kind}
     * @param peer the other node involved, or null
     * @param epoch the epoch that it belongs to
     * @param zxid the log position that it refers to
     * @param detail further readable detail
     */
    record Step(Instant at, String kind, @Nullable Long peer, long epoch, String zxid, String detail) {
        static Step of(Map<?, ?> json) {
            return new Step(
                    Instant.parse(text(json, "at")),
                    text(json, "kind"),
                    (Long) json.get("peer"),
                    number(json, "epoch"),
                    text(json, "zxid"),
                    text(json, "detail"));
        }
    }

    /** Returns the ready leader. If two nodes claim to lead, returns the one with the higher epoch. */
    static Optional<NodeView> leaderAmong(List<NodeView> views) {
        return views.stream().filter(NodeView::leads).max(Comparator.comparingLong(NodeView::epoch));
    }

    static NodeView of(Map<String, @Nullable Object> json) {
        boolean ready = Boolean.TRUE.equals(json.get("ready"));
        List<?> steps = json.get("failoverSteps") instanceof List<?> list ? list : List.of();
        Object missing = json.get("missing");
        return new NodeView(
                (int) number(json, "id"),
                ready && text(json, "role").equals("LEADING"),
                ready,
                number(json, "epoch"),
                missing == null ? null : missing.toString(),
                steps.stream().map(step -> Step.of((Map<?, ?>) step)).toList());
    }

    private static String text(Map<?, ?> json, String name) {
        return String.valueOf(json.get(name));
    }

    private static long number(Map<?, ?> json, String name) {
        if (json.get(name) instanceof Long number) {
            return number;
        }
        throw new IllegalArgumentException("The status has no numeric field " + name + ": " + json);
    }
}
