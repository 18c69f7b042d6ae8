package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.message.BootId;
import io.zab.protocol.PeerSettings;
import java.time.Duration;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JvmWarmupTest {
    /** The warm-up uses virtual time, so the node's timeouts do not slow it down. */
    @ParameterizedTest
    @ValueSource(longs = {10, 100, 60_000})
    void electsLeaderAndTransfersLeadership(long heartbeatMillis) {
        Duration heartbeat = Duration.ofMillis(heartbeatMillis);
        Duration longer = heartbeat.multipliedBy(10);
        PeerSettings.Timings timings = new PeerSettings.Timings(
                heartbeat,
                longer,
                longer,
                heartbeat.multipliedBy(3),
                longer,
                longer,
                Duration.ofMillis(25),
                longer,
                longer);
        BootId boot = new BootId(new UUID(7, 7));
        PeerSettings.Limits limits = PeerSettings.Limits.defaults();
        assertThat(JvmWarmup.run(new PeerSettings(PeerId.of(9), new TreeSet<>(), 0, boot, 1 << 20, timings, limits)))
                .isTrue();
    }
}
