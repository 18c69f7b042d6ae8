package io.zab.spring.internal.trace;

import io.micrometer.common.KeyValues;
import io.micrometer.observation.Observation;
import io.micrometer.observation.transport.ReceiverContext;
import io.zab.recipes.internal.process.queue.Traced;
import io.zab.recipes.queue.Delivery;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Converts between a propagator's fields and a message's trace context, which has a line {@code name:value} for each. */
public final class TraceContexts {
    private TraceContexts() {}

    /** Leaves out a field that is not a valid header. */
    static String encode(Map<String, String> fields) {
        return fields.entrySet().stream()
                .filter(field -> !field.getKey().contains(":"))
                .map(field -> field.getKey() + ":" + field.getValue())
                .filter(line -> !line.contains("\n"))
                .collect(Collectors.joining("\n"));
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
