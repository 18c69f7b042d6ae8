package io.zab.testkit.internal.operator;

import io.zab.message.Message;
import io.zab.message.Place;
import io.zab.testkit.internal.model.Violation;
import io.zab.testkit.internal.sim.Say;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Traces a run, and checks that peers that applied the same record have the same state. Histories may diverge but never
 * mix.
 */
final class RunTrace {
    private final Map<Place, Long> digests = new LinkedHashMap<>();
    private final @Nullable PrintStream trace;
    private long round;

    /** @param trace receives every event; may be null */
    RunTrace(@Nullable PrintStream trace) {
        this.trace = trace;
    }

    long round() {
        return round;
    }

    void nextRound() {
        round++;
    }

    void record(int peer, String verb, Object detail) {
        if (trace != null && !(detail instanceof Message.LinkPing)) {
            trace.println(round + " peer " + peer + " " + verb + " "
                    + (detail instanceof Message message ? Say.message(message) : detail));
        }
    }

    void applied(int peer, Place place, long digest) {
        if (digests.computeIfAbsent(place, _ -> digest) != digest) {
            throw Violation.of("S23", "peer %d applied %s after a different history from another peer", peer, place);
        }
    }
}
