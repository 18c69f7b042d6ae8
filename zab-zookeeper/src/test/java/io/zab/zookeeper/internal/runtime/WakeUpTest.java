package io.zab.zookeeper.internal.runtime;

import static io.zab.zookeeper.internal.connection.ClientFrames.EPHEMERAL;
import static io.zab.zookeeper.internal.connection.ClientFrames.create;
import static io.zab.zookeeper.internal.connection.ClientFrames.get;
import static io.zab.zookeeper.internal.connection.ClientFrames.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Timeouts;
import io.zab.testkit.cluster.TestCluster;
import io.zab.zookeeper.ZkServer;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Heartbeats and ticks are seconds apart, so a server that relies on them instead of a wake-up times out. */
@Tag("integration")
@Timeout(120)
class WakeUpTest {
    private static final Duration HEARTBEAT = Duration.ofSeconds(2);
    private static final int WRITES = 200;
    private static final int WATCH_EVENT_XID = -1;

    @Test
    void repliesAndWatchEventsOnOtherNodesDoNotWaitForATick() throws Exception {
        try (TestCluster<ZkServer> cluster = TestCluster.start(3, (_, builder) -> {
                    ZkServer server = ZkServer.builder()
                            .sessionTimeouts(HEARTBEAT.multipliedBy(20), HEARTBEAT.multipliedBy(20))
                            .bind(SingleNode.HOST, 0)
                            .build();
                    builder.timeouts(new Timeouts(HEARTBEAT, HEARTBEAT.multipliedBy(10), HEARTBEAT.multipliedBy(9)))
                            .mount(server.mount());
                    return server;
                });
                RawClient writer = connect(cluster.get(1));
                RawClient watcher = connect(cluster.get(2))) {
            assertThat(watcher.call(create(1, "/a", 0)).error()).isZero();
            assertThat(writer.call(create(1, "/b", EPHEMERAL)).error()).isZero();
            for (int xid = 2; xid < WRITES; xid++) {
                assertThat(watcher.call(get(xid, "/a", true)).error()).isZero();
                assertThat(writer.call(set(xid, "/a", "changed")).error()).isZero();
                assertThat(watcher.read().xid()).isEqualTo(WATCH_EVENT_XID);
            }
        }
    }

    private static RawClient connect(ZkServer server) throws Exception {
        server.awaitReady(SingleNode.WAIT);
        return RawClient.connect(server.address().orElseThrow());
    }
}
