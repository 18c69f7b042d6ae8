package io.zab.examples.processes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The times at which each hold was seen to be valid. Not thread-safe. */
final class HoldIntervals {
    record Interval(String process, long token, long first, long last) {}

    private record Grant(String process, long token) {}

    private final Map<String, Map<Grant, Interval>> byResource = new TreeMap<>();
    private final Set<String> released = new HashSet<>();

    void onValid(String resource, String process, long token, long time) {
        byResource
                .computeIfAbsent(resource, _ -> new HashMap<>())
                .merge(
                        new Grant(process, token),
                        new Interval(process, token, time, time),
                        (old, _) -> new Interval(process, token, Math.min(old.first, time), Math.max(old.last, time)));
    }

    void onReleasing(String resource, long token) {
        released.add(resource + " " + token);
    }

    boolean wasReleased(String resource, Interval hold) {
        return released.contains(resource + " " + hold.token);
    }

    /** Returns the holds of a resource in token order. */
    List<Interval> of(String resource) {
        List<Interval> holds =
                new ArrayList<>(byResource.getOrDefault(resource, Map.of()).values());
        holds.sort(Comparator.comparingLong(Interval::token));
        return holds;
    }

    /** Returns the hold with the highest token, if it was valid after the given time. */
    Optional<Interval> latest(String resource, long validAfter) {
        return byResource.getOrDefault(resource, Map.of()).values().stream()
                .max(Comparator.comparingLong(Interval::token))
                .filter(hold -> hold.last > validAfter);
    }

    /** Checks that the holds of each resource follow each other in token order, without overlap. */
    void check() {
        for (String resource : byResource.keySet()) {
            List<Interval> holds = of(resource);
            for (int i = 1; i < holds.size(); i++) {
                Interval earlier = holds.get(i - 1);
                Interval later = holds.get(i);
                assertThat(earlier.token < later.token && earlier.last < later.first)
                        .as("%s: %s has a lower token than %s and ends before it", resource, earlier, later)
                        .isTrue();
            }
        }
    }

    @Override
    public String toString() {
        Map<String, Interval> latest = new TreeMap<>();
        byResource
                .keySet()
                .forEach(name -> latest.put(name, latest(name, Long.MIN_VALUE).orElseThrow()));
        return latest.toString();
    }
}
