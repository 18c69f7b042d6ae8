package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Timeouts;
import io.zab.ZabNode;
import io.zab.message.Message;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Rule L14: a follower asks its leader to end the wait for slow nodes only for the sake of writes. */
@Timeout(120)
class HeldWritesTest {
    private static final int PERMITS = 200;
    private static final Duration DEADLINE = Duration.ofMinutes(10);
    private static final Timeouts TIMEOUTS =
            new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(60), Duration.ofSeconds(60));

    private final Map<Integer, CountingTransport> transports = new TreeMap<>();

    @Test
    void fewWritesBesideManyReadsAreNotPressingButHalfOfThePermitsAre() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("held", 3)) {
            for (int id : cluster.ids()) {
                CountingTransport counting = new CountingTransport(cluster.network.transport(id));
                transports.put(id, counting);
                cluster.start(
                        id,
                        builder ->
                                builder.transport(counting).timeouts(TIMEOUTS).outstandingMax(PERMITS, 8 << 20));
            }
            cluster.awaitAllReady();
            ZabNode node = cluster.node(cluster.follower());
            CountingTransport follower = transports.get(cluster.follower());
            CountingTransport leader = transports.get(cluster.leader());
            node.propose(new byte[1], DEADLINE).get();
            leader.holdBack(Message.ReadIndexReply.class);
            follower.holdBack(Message.Forward.class);

            var reads = Stream.generate(() -> node.readBarrier(DEADLINE))
                    .limit(PERMITS * 3 / 4)
                    .toList();
            var few = Stream.generate(() -> node.propose(new byte[1], DEADLINE))
                    .limit(2)
                    .toList();
            long acks = follower.sent(Message.HeartbeatAck.class);
            cluster.await(
                    "the follower has reported its writes",
                    () -> follower.sent(Message.HeartbeatAck.class) >= acks + 5);
            assertThat(follower.pressingAcks()).isZero();

            leader.release();
            reads.forEach(CompletableFuture::join);
            var many = Stream.generate(() -> node.propose(new byte[1], DEADLINE))
                    .limit(PERMITS / 2)
                    .toList();
            cluster.await("the follower reports a pressing write", () -> follower.pressingAcks() > 0);

            follower.release();
            Stream.concat(few.stream(), many.stream()).forEach(CompletableFuture::join);
        }
    }
}
