package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Timeouts;
import io.zab.protocol.PeerSettings;
import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The unacknowledged data sent to a follower is bounded, and the other nodes do not wait for it. */
@Timeout(60)
@Tag("integration")
class SilentFollowerTest {
    private static final int PAYLOAD_BYTES = 1 << 20;

    @Test
    void silentFollowerGetsOneWindowAndCatchesUpLater() throws Exception {
        Timeouts longTimeouts = new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(60), Duration.ofSeconds(60));
        try (RuntimeCluster cluster = new RuntimeCluster("silent", 3)) {
            TreeMap<Integer, CountingTransport> transports = new TreeMap<>();
            for (int id : cluster.ids()) {
                transports.put(id, new CountingTransport(cluster.network.transport(id)));
                cluster.start(
                        id,
                        builder -> builder.timeouts(longTimeouts)
                                .transferOnPoorLinks(false)
                                .transport(transports.get(id)));
            }
            cluster.awaitAllReady();
            int leader = cluster.leader();
            int silent = cluster.followers().get(0);
            int other = cluster.followers().get(1);
            long window = PeerSettings.Limits.defaults().followerWindowBytes();
            int writes = (int) (3 * window / PAYLOAD_BYTES);

            cluster.network.cutOneWay(silent, leader);
            for (int i = 0; i < writes; i++) {
                cluster.node(other).propose(new byte[PAYLOAD_BYTES]).get(20, TimeUnit.SECONDS);
            }

            assertThat(transports.get(leader).recordBytes(silent))
                    .as("the last batch may begin within the window and end beyond it")
                    .isBetween(window, window + 2 * PAYLOAD_BYTES);
            assertThat(transports.get(leader).recordBytes(other)).isGreaterThan(3 * window);

            cluster.network.heal();

            cluster.awaitLines(writes, silent);
        }
    }
}
