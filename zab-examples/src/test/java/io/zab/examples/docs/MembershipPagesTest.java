package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Members;
import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.examples.tools.machine.FreePorts;
import io.zab.recipes.Coordination;
import io.zab.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Java examples in docs/operate/scale-out.md and change-voters.md. */
@Timeout(240)
@Tag("integration")
class MembershipPagesTest {
    private static final Duration DEADLINE = Duration.ofSeconds(60);

    private interface Change {
        Members on(ZabNode leader) throws Exception;
    }

    private final NettyTransport transport = NettyTransport.builder().build();
    private final List<ZabNode> nodes = new ArrayList<>();

    @Test
    void observerKeepsServingWhileTheVotersChange(@TempDir Path root) throws Exception {
        List<Integer> ports = FreePorts.find(4);
        try {
            startVoter(1, peers(ports, 1), root.resolve("1"), Coordination.create());
            Coordination zab = Coordination.create();
            ZabNode observer = startObserver(peers(ports, 1), root.resolve("observer"), zab);
            observer.awaitMountsActive(DEADLINE);
            zab.counter("ids").addAndGet(40).get();

            startVoter(2, peers(ports, 3), root.resolve("2"), Coordination.create());
            startVoter(3, peers(ports, 3), root.resolve("3"), Coordination.create());
            assertThat(onLeader(MembershipPagesTest::grow).voters())
                    .extracting(PeerId::value)
                    .containsExactly(1, 2, 3);

            startVoter(4, peers(ports, 4), root.resolve("4"), Coordination.create())
                    .awaitReady(DEADLINE);
            assertThat(onLeader(MembershipPagesTest::replace).voters())
                    .extracting(PeerId::value)
                    .containsExactly(2, 3, 4);
            // The counter has only the default deadline, which a change of leader could use up.
            observer.readBarrier(DEADLINE).get();
            assertThat(zab.counter("ids").addAndGet(2).get()).isEqualTo(42);
        } finally {
            nodes.forEach(ZabNode::close);
            transport.close();
        }
    }

    private static String peers(List<Integer> ports, int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(id -> id + "=127.0.0.1:" + ports.get(id - 1))
                .collect(Collectors.joining(","));
    }

    /** Asks each node in turn, because any voter may lead, and may stop leading during the change. */
    private Members onLeader(Change change) throws Exception {
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        while (true) {
            nodes.get(0).readBarrier(DEADLINE).get();
            List<Throwable> failures = new ArrayList<>();
            for (ZabNode node : nodes) {
                try {
                    return change.on(node);
                } catch (ExecutionException e) {
                    failures.add(e.getCause());
                }
            }
            assertThat(deadline - System.nanoTime())
                    .as("time left after %s", failures)
                    .isPositive();
        }
    }

    private ZabNode startVoter(int id, String peers, Path directory, Coordination zab) {
        ZabNode node = ZabNode.builder()
                .dynamicMembership()
                .id(id)
                .peers(peers)
                .dataDir(directory)
                .transport(transport)
                .mount(zab.mount())
                .start();
        nodes.add(node);
        return node;
    }

    private ZabNode startObserver(String voters, Path scratch, Coordination zab) {
        ZabNode node = ZabNode.builder()
                .observer()
                .peers(voters) // "1=10.0.0.1:7400,2=10.0.0.2:7400,3=10.0.0.3:7400"
                .dataDir(scratch) // may be deleted whenever this node is stopped
                .transport(transport)
                .mount(zab.mount())
                .start();
        nodes.add(node);
        return node;
    }

    private static Members grow(ZabNode leader) throws Exception {
        VoterChange grow = VoterChange.create().add(2, 3).settingsUpdated();
        Members members = leader.admin().change(grow, Duration.ofMinutes(5)).get();
        return members;
    }

    private static Members replace(ZabNode leader) throws Exception {
        VoterChange replace = VoterChange.create().add(4).remove(1);
        Members members = leader.admin().change(replace, Duration.ofMinutes(5)).get();
        return members;
    }
}
