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

    /** It arrives as a whole or not at all: were the limit shorter, each attempt would begin with it again, and nobody ever lead. */
    @Test
    void aStepHasTimeForTheLargestPayload() {
        assertThat(timings(1 << 20).syncTimeout()).isEqualTo(Duration.ofSeconds(1));
        assertThat(timings(16 << 20).syncTimeout()).isGreaterThan(Duration.ofSeconds(4));
        assertThat(timings(16 << 20).discoveryTimeout()).isGreaterThan(Duration.ofSeconds(4));
    }
}
