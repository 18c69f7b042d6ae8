package io.zab.server.threads;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.PeerId;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.message.SnapshotHeader;
import io.zab.message.StorageId;
import io.zab.storage.DiskStore;
import io.zab.storage.RepairFiles;
import io.zab.testkit.internal.disk.SimDisk;
import io.zab.transport.InMemoryNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rule C7: after a crash at any disk operation of a repair, the node is out of service or has the source's state. */
@Tag("long")
class RepairCrashTest {
    private static final Duration WAIT = Duration.ofSeconds(40);
    private static final PeerId WRONG = PeerId.of(3);
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final List<Consumer<SimDisk>> CRASHES =
            List.of(SimDisk::processCrash, SimDisk::powerLossLosingAllUnsynced, SimDisk::powerLoss, SimDisk::powerLoss);

    private record CrashPoint(String before, SimDisk image) {}

    private final SplittableRandom random = new SplittableRandom(1);
    private final InMemoryNetwork network = new InMemoryNetwork();
    private final List<ZabNode> nodes = new ArrayList<>();
    private final SimDisk disk = new SimDisk("3", random.split());
    private final List<CrashPoint> points = new ArrayList<>();
    private boolean renamed;

    private Mount<Long, Long, Account> start(int id, SimDisk on) {
        var account = Mount.of(1, Account.NAME, 1, Codec.longs(), new Account(id == WRONG.value()));
        nodes.add(ZabNode.builder()
                .cluster("bank")
                .id(id)
                .peers("1=a:1,2=b:1,3=c:1")
                .storage(Deployment.storageOn(new SharedDisk(on).forNode()))
                .segmentBytes(SEGMENT_BYTES)
                .transport(network.transport(id))
                .mount(account)
                .start());
        return account;
    }

    @AfterEach
    void close() {
        nodes.forEach(ZabNode::close);
    }

    @Test
    void noCrashPointLeavesTheOldStateInService() throws Exception {
        start(1, new SimDisk("1", random.split()));
        start(2, new SimDisk("2", random.split()));
        start(3, disk).propose(100L, WAIT).get();
        // The second comparison is applied after the first has stored the marker.
        nodes.get(2).admin().compareReplicas(WAIT).get();
        nodes.get(2).admin().compareReplicas(WAIT).get();
        Zxid acknowledged = nodes.get(2).status().durableZxid();
        synchronized (disk) {
            disk.tellChanges(this::beforeChange);
        }
        nodes.get(0).admin().repair(WRONG, PeerId.of(1), WAIT).get();
        synchronized (disk) {
            disk.tellChanges(_ -> {});
            beforeChange("the end");
        }

        assertThat(points).extracting(CrashPoint::before).contains("delete " + RepairFiles.MARKER);
        for (CrashPoint point : points) {
            for (Consumer<SimDisk> crash : CRASHES) {
                SimDisk image = point.image.exactCopy(random.split());
                crash.accept(image);
                check(image, point.before, acknowledged);
            }
        }
    }

    /** Delays the write that commits the snapshot, so that a repair that does not wait for it runs ahead. */
    @SuppressWarnings("WaitNotInLoop") // The wait releases the disk to the other threads.
    private void beforeChange(String change) {
        renamed |= change.startsWith("rename snapshots/");
        if (renamed && change.contains("meta")) {
            renamed = false;
            try {
                disk.wait(200);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
        points.add(new CrashPoint(change, disk.exactCopy(random.split())));
    }

    private static void check(SimDisk image, String point, Zxid acknowledged) throws IOException {
        try (DiskStore store =
                DiskStore.open(image, "test", "bank", WRONG, () -> new StorageId(new UUID(1, 1)), SEGMENT_BYTES)) {
            assertThat(store.recovered().range().last())
                    .as("the log before %s", point)
                    .isGreaterThanOrEqualTo(acknowledged);
            if (!image.exists(RepairFiles.MARKER)) {
                SnapshotHeader snapshot = store.recovered().snapshot();
                assertThat(snapshot).as("the snapshot before %s", point).isNotNull();
                try (var state = store.openSnapshot(snapshot.zxid())) {
                    assertThat(state.readAllBytes())
                            .as("a balance of 100 that is not wrong")
                            .containsSequence(0, 0, 0, 0, 0, 0, 0, 100, 0);
                }
            }
        }
    }
}
