package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Timeouts;
import io.zab.Zxid;
import io.zab.message.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Thousands of concurrent reads share a few round trips and write nothing to the log. */
@Timeout(120)
class ReadsShareTest {
    private static final int READS = 10_000;

    /** Long enough to rule out a leader change, which would repeat the read-index request. */
    private static final Timeouts LONG_TIMEOUTS =
            new Timeouts(Duration.ofSeconds(1), Duration.ofSeconds(60), Duration.ofSeconds(60));

    private final Map<Integer, CountingTransport> transports = new TreeMap<>();

    /** All reads that arrive while a read-index request is in flight share the next one. */
    @Test
    void readsArrivingDuringOneRoundTripShareTheNext() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("share", 3)) {
            for (int id : cluster.ids()) {
                CountingTransport counting = new CountingTransport(cluster.network.transport(id));
                transports.put(id, counting);
                cluster.start(id, builder -> builder.transport(counting).timeouts(LONG_TIMEOUTS));
            }
            cluster.awaitAllReady();
            int leader = cluster.leader();
            int reader = cluster.follower();
            // The epoch record, the seal, and each node's registration record, which may follow readiness.
            Zxid last = Zxid.of(cluster.node(leader).status().epoch(), 4);
            cluster.await(
                    "all startup records are written",
                    () -> cluster.node(leader).status().lastZxid().equals(last));
            List<CompletableFuture<Zxid>> reads = new ArrayList<>();

            transports.get(leader).holdBack(Message.ReadIndexReply.class);
            reads.add(read(cluster, reader));
            cluster.await(
                    "the leader replies to the first read", () -> sent(leader, Message.ReadIndexReply.class) == 1);
            for (int i = 1; i < READS; i++) {
                reads.add(read(cluster, reader));
            }
            transports.get(leader).release();
            for (CompletableFuture<Zxid> read : reads) {
                read.get(60, TimeUnit.SECONDS);
            }

            assertThat(sent(reader, Message.ReadIndex.class)).isEqualTo(2);
            assertThat(sent(leader, Message.ReadIndexReply.class)).isEqualTo(2);
            assertThat(cluster.node(leader).status().lastZxid()).isEqualTo(last);
        }
    }

    private static CompletableFuture<Zxid> read(RuntimeCluster cluster, int node) {
        return cluster.node(node).readBarrier(Duration.ofSeconds(60));
    }

    private long sent(int node, Class<? extends Message> kind) {
        return transports.get(node).sent(kind);
    }
}
