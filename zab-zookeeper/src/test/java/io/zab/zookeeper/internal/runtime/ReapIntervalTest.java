package io.zab.zookeeper.internal.runtime;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Storage;
import io.zab.Timeouts;
import io.zab.ZabNodeBuilder;
import java.time.Duration;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ReapIntervalTest {
    @Test
    void reapIntervalBelowTheHeartbeatIsKept() throws Exception {
        Duration heartbeat = SingleNode.WAIT.plusSeconds(10);
        Duration timeout = heartbeat.multipliedBy(10);
        ZabNodeBuilder slow = SingleNode.builder("reap", Storage.inMemory())
                .timeouts(new Timeouts(heartbeat, timeout, timeout.minus(heartbeat)));
        try (SingleNode node = SingleNode.start(
                        slow, server -> server.sessionTimeouts(timeout, timeout).reapInterval(Duration.ofMillis(10)));
                RealClient client = new RealClient(node.address())) {
            client.zk.addWatch("/ttl", AddWatchMode.PERSISTENT);

            client.zk.create("/ttl", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, null, 1);

            assertThat(client.next().getType()).isEqualTo(EventType.NodeCreated);
            assertThat(client.next().getType()).isEqualTo(EventType.NodeDeleted);
        }
    }
}
