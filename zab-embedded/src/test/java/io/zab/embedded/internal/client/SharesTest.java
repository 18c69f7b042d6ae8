package io.zab.embedded.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SharesTest {
    private final Map<String, Long> buffered = new HashMap<>();
    private final List<String> evicted = new ArrayList<>();
    private final Shares<String> shares = new Shares<>(4, 100, name -> buffered.getOrDefault(name, 0L), evicted::add);

    @Test
    void fullServerEvictsFromTheLargestTokenUntilTheSharesAreEqual() {
        assertThat(Stream.of("a1", "a2", "a3", "a4", "a5", "b1", "b2", "b3", "a6")
                        .filter(this::add))
                .containsExactly("a1", "a2", "a3", "a4", "b1", "b2");
        assertThat(evicted).containsExactly("a4", "a3");

        shares.remove("a", "a4");
        assertThat(shares.connections()).isEqualTo(4);
    }

    @Test
    void standbyConnectionGivesWayUntilItIsUsed() {
        add("a1");
        add("a2");
        assertThat(Stream.of("b1", "b2", "c1").filter(name -> shares.addStandby(name.substring(0, 1), name)))
                .containsExactly("b1", "b2");
        shares.promote("b1");
        assertThat(shares.connections()).isEqualTo(3);

        assertThat(Stream.of("a3", "a4").filter(this::add)).containsExactly("a3");
        assertThat(evicted).containsExactly("b2");
    }

    @Test
    void fullBuffersCostOnlyTheTokenThatUsesMost() {
        Map.of("a1", 30L, "a2", 35L, "b1", 40L).forEach((name, bytes) -> {
            add(name);
            buffered.put(name, bytes);
            shares.onGrowth(bytes);
        });

        assertThat(evicted).containsExactly("a2");
    }

    private boolean add(String connection) {
        return shares.add(connection.substring(0, 1), connection);
    }
}
