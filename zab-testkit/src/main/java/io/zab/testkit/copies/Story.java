package io.zab.testkit.copies;

import io.zab.message.Message;
import io.zab.message.Place;
import io.zab.testkit.model.Violation;
import io.zab.testkit.sim.Say;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What happens in one cluster. Whatever was done to it, whoever has applied the same record has the same state: histories may part, and never mix. */
final class Story {
    private final Map<Place, Long> digests = new LinkedHashMap<>();
    private final @Nullable PrintStream trace;
    private long round;

    /** @param trace where every event goes, null for none */
    Story(@Nullable PrintStream trace) {
        this.trace = trace;
    }

    long round() {
        return round;
    }

    void nextRound() {
        round++;
    }

    void tell(int peer, String verb, Object detail) {
        if (trace != null && !(detail instanceof Message.LinkPing)) {
            trace.println(round + " peer " + peer + " " + verb + " "
                    + (detail instanceof Message message ? Say.message(message) : detail));
        }
    }

    void applied(int peer, Place place, long digest) {
        if (digests.computeIfAbsent(place, first -> digest) != digest) {
            throw Violation.of("S23", "peer %d has applied %s behind another history than somebody else", peer, place);
        }
    }
}
