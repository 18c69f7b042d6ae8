package io.zab.examples.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.json.Json;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OwnershipsTest {
    @Test
    void consecutiveOwnersAndDifferentResourcesDoNotOverlap() {
        assertThat(Ownerships.overlaps(List.of(owned("a", 2, 5, 9), owned("a", 1, 0, 5), owned("b", 3, 0, 9))))
                .isEmpty();
    }

    @Test
    void findsEveryOwnerThatBeginsWithinALongerInterval() {
        assertThat(Ownerships.overlaps(List.of(owned("a", 1, 0, 9), owned("a", 2, 1, 2), owned("a", 3, 4, 5))))
                .hasSize(2)
                .allMatch(overlap -> overlap.startsWith("TWO OWNERS of a: node 1"));
    }

    @Test
    void openIntervalEndsAtTheKillOfItsProcessOrNow() {
        String log = line("ended", 10, 1, null)
                + line("killed", 10, 2, null)
                + line("ended", 10, 1, at(3))
                + line("running", 11, 6, null)
                + "{\"resource\":\"half a li";

        assertThat(Ownerships.parse(log, Map.of(10L, at(4)), at(9)))
                .containsExactly(owned("ended", 1, 1, 3), owned("killed", 1, 2, 4), owned("running", 1, 6, 9));
    }

    private static String line(String resource, long pid, int from, Instant until) {
        return Json.write(Json.object(
                        "resource", resource, "node", 1, "pid", pid, "token", 7, "from", at(from), "until", until))
                + "\n";
    }

    private static Ownership owned(String resource, int node, int from, int until) {
        return new Ownership(resource, node, 7, at(from), at(until));
    }

    private static Instant at(int second) {
        return Instant.ofEpochSecond(second);
    }
}
