package io.zab.runtime;

import io.zab.NodeListener;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.Timeouts;
import io.zab.runtime.admission.MemoryBudget;
import io.zab.storage.Disk;
import io.zab.transport.InMemoryNetwork;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;

/** Creates a {@link NodeConfig} directly, for tests that supply their own disk. */
public final class NodeConfigs {
    private NodeConfigs() {}

    /** Peer {@code id} of {@code size}, with the defaults. */
    public static NodeConfig of(
            int id, int size, InMemoryNetwork network, Disk disk, int payloadBytesMax, long reserve) {
        TreeMap<PeerId, PeerAddress> addresses = new TreeMap<>();
        for (int peer = 1; peer <= size; peer++) {
            addresses.put(PeerId.of(peer), new PeerAddress(PeerId.of(peer), "memory-" + peer, 1));
        }
        return new NodeConfig(
                "configured",
                PeerId.of(id),
                addresses,
                disk,
                network.transport(id),
                new Journal(),
                0,
                Timeouts.defaults(),
                Duration.ZERO,
                Duration.ofSeconds(20),
                NodeConfig.Payload.exactly(payloadBytesMax),
                MemoryBudget.fit(Long.MAX_VALUE, payloadBytesMax, size, null),
                new NodeConfig.Admission(1000, 1 << 20, false, false, 8),
                new NodeConfig.Snapshots(1_000_000, 1 << 30, true, true),
                1 << 20,
                reserve,
                null,
                new NodeListener() {},
                List.of(),
                1,
                false,
                /* holdUpgrades= */ null,
                /* transferOnPoorLinks= */ true,
                /* waitForSlowNodes= */ true,
                new NodeConfig.Identity(false, null, Duration.ZERO));
    }
}
