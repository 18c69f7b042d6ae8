package io.zab.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Role;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Storage;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import io.zab.transport.InMemoryNetwork;
import java.io.DataInputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A test that makes a node lag can still write more than the leader's lead, within the default timeout of a write (rule L14). */
@Tag("integration")
@Timeout(120)
class SlowNodeClusterTest {
    enum Fault {
        PAUSE,
        ISOLATION,
        DEAFNESS
    }

    @ParameterizedTest
    @CsvSource({
        "PAUSE, false, 2",
        "PAUSE, true, 2",
        "PAUSE, false, 60",
        "ISOLATION, false, 2",
        "ISOLATION, true, 60",
        "DEAFNESS, false, 60"
    })
    void writesSucceedWhileANodeLags(Fault fault, boolean observer, int timeoutSeconds) {
        Duration timeout = Duration.ofSeconds(timeoutSeconds);
        try (TestCluster<ZabNodeBuilder> cluster = TestCluster.start(
                3,
                builder -> builder.timeouts(new Timeouts(Duration.ofMillis(100), timeout, timeout))
                        .transferOnPoorLinks(false)
                        .stateMachine(new Discarding()))) {
            int leader = cluster.awaitLeader();
            int lagging =
                    observer ? cluster.addObserver() : cluster.others(leader).get(0);
            cluster.awaitReady(lagging);
            switch (fault) {
                case PAUSE -> cluster.pause(lagging);
                case ISOLATION -> cluster.isolate(lagging);
                case DEAFNESS -> cluster.cutOneWay(leader, lagging);
            }

            Zxid last = write(cluster.node(leader));

            assertThat(cluster.node(lagging).status().appliedZxid()).isLessThan(last);
            if (fault == Fault.PAUSE) {
                cluster.resume(lagging);
            }
            cluster.heal();
            assertThat(cluster.awaitConverged()).isGreaterThanOrEqualTo(last);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {150, 600, 5_000})
    void writesSucceedBesideADelayedNodeOfAnInMemoryNetwork(int oneWayMillis) {
        InMemoryNetwork network = new InMemoryNetwork();
        List<ZabNode> nodes = new ArrayList<>();
        try {
            for (int id = 1; id <= 3; id++) {
                nodes.add(ZabNode.builder()
                        .id(id)
                        .peers("1=one:1,2=two:1,3=three:1")
                        .storage(Storage.inMemory())
                        .transport(network.transport(id))
                        .timeouts(new Timeouts(Duration.ofMillis(100), Duration.ofMinutes(1), Duration.ofMinutes(1)))
                        .transferOnPoorLinks(false)
                        .stateMachine(new Discarding())
                        .start());
            }
            nodes.forEach(
                    node -> node.propose(new byte[0], Duration.ofMinutes(1)).join());
            ZabNode leader = nodes.stream()
                    .filter(node -> node.status().role() == Role.LEADING)
                    .findFirst()
                    .orElseThrow();
            int id = nodes.indexOf(leader) + 1;
            network.delay(id, id % 3 + 1, Duration.ofMillis(oneWayMillis));
            Zxid before = leader.status().committedZxid();

            assertThat(write(leader)).isGreaterThanOrEqualTo(before.plus(100));
            network.delay(Duration.ZERO);
        } finally {
            nodes.forEach(ZabNode::close);
        }
    }

    private static Zxid write(ZabNode node) {
        return Stream.generate(() -> node.propose(new byte[64 << 10], Duration.ofSeconds(10)))
                .limit(100)
                .toList()
                .stream()
                .map(write -> write.join().zxid())
                .max(Zxid::compareTo)
                .orElseThrow();
    }

    private static final class Discarding implements StateMachine {
        @Override
        public byte[] apply(Transaction transaction) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }
}
