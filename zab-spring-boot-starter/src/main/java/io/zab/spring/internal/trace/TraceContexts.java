package io.zab.spring.internal.trace;

import io.micrometer.common.KeyValues;
import io.micrometer.observation.Observation;
import io.micrometer.observation.transport.ReceiverContext;
import io.zab.recipes.internal.process.queue.Traced;
import io.zab.recipes.queue.Delivery;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Converts between a propagator's fields and a message's trace context, which has a line {@code name:value} for each. */
public final class TraceContexts {
    /** Matches the fields that identify a trace in the W3C and B3 formats, and in those of Jaeger, AWS and Datadog. */
    private static final Pattern IDENTITY =
            Pattern.compile("(?i)(traceparent|b3|x-b3-[^:]*|[^:]*(trace|span|parent)-?id):");

    /** Matches the fields whose values are independent members, separated by commas. */
    private static final Pattern LIST = Pattern.compile("(?i)(baggage|jaeger-baggage|tracestate):");

    private static final Comparator<Part> PRECEDENCE = Comparator.comparing(
                    (Part part) -> !IDENTITY.matcher(part.prefix()).matches())
            .thenComparingInt(Part::length);

    /** A member of a list, or the whole value of another field. The prefix is the field's name and a colon. */
    private record Part(String prefix, String text) {
        int length() {
            return prefix.length() + text.length();
        }
    }

    /** @param complete false if a part was left out because the context would be too long */
    record Encoded(String text, boolean complete) {}

    private TraceContexts() {}

    /** Leaves out a field that is not a valid header. If the rest is too long, the longest baggage goes first. */
    static Encoded encode(Map<String, String> fields) {
        List<String> lines = fields.entrySet().stream()
                .filter(field -> !field.getKey().contains(":"))
                .map(field -> field.getKey() + ":" + field.getValue())
                .filter(line -> !line.contains("\n"))
                .toList();
        String whole = String.join("\n", lines);
        if (whole.length() <= Traced.CHARS_MAX) {
            return new Encoded(whole, true);
        }
        List<Part> parts =
                lines.stream().flatMap(TraceContexts::split).distinct().toList();
        Set<Part> kept = new HashSet<>();
        Set<String> prefixes = new HashSet<>();
        int free = Traced.CHARS_MAX + 1; // The first part needs no separator.
        for (Part part : parts.stream().sorted(PRECEDENCE).toList()) {
            int chars = 1 + (prefixes.contains(part.prefix()) ? part.text().length() : part.length());
            if (chars <= free) {
                free -= chars;
                kept.add(part);
                prefixes.add(part.prefix());
            }
        }
        Map<String, String> shortened = new LinkedHashMap<>();
        parts.stream()
                .filter(kept::contains)
                .forEachOrdered(part -> shortened.compute(
                        part.prefix(), (prefix, line) -> (line == null ? prefix : line + ",") + part.text()));
        return new Encoded(String.join("\n", shortened.values()), false);
    }

    private static Stream<Part> split(String line) {
        String prefix = line.substring(0, line.indexOf(':') + 1);
        String value = line.substring(prefix.length());
        Stream<String> texts = LIST.matcher(prefix).matches()
                ? Stream.of(value.split(",", -1)).map(String::strip).filter(member -> !member.isEmpty())
                : Stream.of(value);
        return texts.map(text -> new Part(prefix, text));
    }

    /** Returns the context of a listener's observation. It continues the sender's trace if the message has one. */
    public static Observation.Context ofListener(Delivery<?> delivery) {
        String trace = delivery instanceof Traced traced ? traced.trace() : "";
        Observation.Context context = trace.isEmpty() ? new Observation.Context() : receiver(trace);
        context.addHighCardinalityKeyValues(KeyValues.of(
                "message.id", Long.toString(delivery.id()), "message.attempt", Integer.toString(delivery.attempt())));
        return context;
    }

    private static Observation.Context receiver(String trace) {
        Map<String, String> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String line : trace.split("\n", -1)) {
            int colon = line.indexOf(':');
            if (colon > 0) {
                fields.put(line.substring(0, colon), line.substring(colon + 1));
            }
        }
        ReceiverContext<Map<String, String>> context = new ReceiverContext<>(Map::get);
        context.setCarrier(fields);
        context.setRemoteServiceName("zab");
        return context;
    }
}
