package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.message.BootId;
import io.zab.protocol.PeerSettings;
import io.zab.storage.disk.InMemoryDisk;
import io.zab.transport.InMemoryNetwork;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class NodeConfigTest {
    private static PeerSettings.Timings timings(int payloadBytesMax) {
        return NodeConfigs.of(1, 3, new InMemoryNetwork(), new InMemoryDisk(), payloadBytesMax, 0)
                .peerSettings(new BootId(new UUID(1, 1)))
                .timings();
    }

    /**
     * A payload arrives whole or not at all. With a shorter timeout, every attempt to establish a leader would fail.
     */
    @Test
    void syncAndDiscoveryTimeoutsAllowForLargestPayload() {
        assertThat(timings(1 << 20).syncTimeout()).isEqualTo(Duration.ofSeconds(1));
        assertThat(timings(16 << 20).syncTimeout()).isGreaterThan(Duration.ofSeconds(4));
        assertThat(timings(16 << 20).discoveryTimeout()).isGreaterThan(Duration.ofSeconds(4));
    }
}
