package io.zab.examples.counter;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Storage;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.transport.InMemoryNetwork;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The example of docs/reference/testkit.md and of the Javadoc of {@link InMemoryNetwork}, with the default timeouts. */
@Tag("integration")
@Timeout(120)
class LaggingFollowerTest {
    /** By then even a new leader would have given way for a cut. */
    private static final Duration CUT = Duration.ofSeconds(5);

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final Map<Integer, ZabNode> nodes = new HashMap<>();

    @AfterEach
    void close() {
        nodes.values().forEach(ZabNode::close);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void followerThatIsCutFromAllVotersLagsUnderTheSameLeader(int clusterAgeSeconds) throws Exception {
        start();
        Zxid before = writeFor(Duration.ofSeconds(clusterAgeSeconds), 1);
        int leader = nodes.get(1).status().leader().value();
        int follower = leader % 3 + 1;
        int otherFollower = follower % 3 + 1;

        network.cut(follower, otherFollower);
        network.cut(follower, leader);

        Zxid missed = writeFor(Duration.ZERO, leader);
        Zxid last = writeFor(CUT, leader);
        assertThat(nodes.get(follower).status().appliedZxid()).isLessThan(missed);

        network.heal();

        Zxid afterHealing = nodes.get(follower).readBarrier().get();
        assertThat(afterHealing).isGreaterThanOrEqualTo(last);
        assertThat(afterHealing.epoch()).as("the leader's epoch").isEqualTo(before.epoch());
    }

    private void start() throws Exception {
        network.delay(Duration.ofMillis(1)); // It paces the writes.
        for (int id = 1; id <= 3; id++) {
            nodes.put(
                    id,
                    ZabNode.builder()
                            .id(id)
                            .peers("1=a:7400,2=b:7400,3=c:7400")
                            .storage(Storage.inMemory())
                            .transport(network.transport(id))
                            .stateMachine(new Counter())
                            .start());
        }
        for (ZabNode node : nodes.values()) {
            node.awaitReady(Duration.ofSeconds(30));
        }
    }

    /** Writes at least once, and returns the last zxid. */
    private Zxid writeFor(Duration duration, int id) throws Exception {
        long began = System.nanoTime();
        Zxid last;
        do {
            last = nodes.get(id).propose(Counter.bytes(1)).get().zxid();
        } while (System.nanoTime() - began < duration.toNanos());
        return last;
    }
}
