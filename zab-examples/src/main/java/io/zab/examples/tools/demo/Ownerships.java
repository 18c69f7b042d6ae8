package io.zab.examples.tools.demo;

import io.zab.http.internal.json.JsonReader;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Reads the nodes' ownership logs and finds overlaps. */
final class Ownerships {
    private Ownerships() {}

    /** Returns the intervals of all nodes, by start time. */
    static List<Ownership> read(List<NodeProcess> nodes) throws IOException {
        Instant now = Instant.now();
        List<Ownership> all = new ArrayList<>();
        for (NodeProcess node : nodes) {
            all.addAll(parse(Files.readString(node.ownershipLog()), node.signalled(), now));
        }
        all.sort(Comparator.comparing(Ownership::from));
        return all;
    }

    /**
     * Parses one node's log.
     *
     * @param signalled when each process was killed, which ends the intervals that it left open
     * @param now a time before the log was read, which ends the open intervals of a running process
     */
    static List<Ownership> parse(String log, Map<Long, Instant> signalled, Instant now) {
        Map<String, Ownership> intervals = new LinkedHashMap<>();
        // The node may be writing the last line.
        for (String line : log.substring(0, log.lastIndexOf('\n') + 1).lines().toList()) {
            Map<String, ?> event = JsonReader.parseObject(line);
            String resource = String.valueOf(event.get("resource"));
            long token = number(event, "token");
            Instant from = Instant.parse(String.valueOf(event.get("from")));
            Instant until = event.get("until") instanceof String text
                    ? Instant.parse(text)
                    : signalled.getOrDefault(number(event, "pid"), now);
            intervals.put(
                    token + " " + resource,
                    new Ownership(
                            resource, (int) number(event, "node"), token, from, until.isBefore(from) ? from : until));
        }
        return List.copyOf(intervals.values());
    }

    private static long number(Map<String, ?> event, String member) {
        return ((Number) Objects.requireNonNull(event.get(member), member)).longValue();
    }

    /** Describes each interval that begins before an earlier one of the same resource has ended. */
    static List<String> overlaps(List<Ownership> intervals) {
        List<String> overlaps = new ArrayList<>();
        Map<String, Ownership> endsLast = new HashMap<>();
        for (Ownership next :
                intervals.stream().sorted(Comparator.comparing(Ownership::from)).toList()) {
            Ownership earlier = endsLast.get(next.resource());
            if (earlier != null && next.from().isBefore(earlier.until())) {
                overlaps.add("TWO OWNERS of " + next.resource() + ": node " + earlier.node() + " from " + earlier.from()
                        + " until " + earlier.until() + ", and node " + next.node() + " from " + next.from());
            }
            if (earlier == null || next.until().isAfter(earlier.until())) {
                endsLast.put(next.resource(), next);
            }
        }
        return overlaps;
    }
}
