package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.message.StorageId;
import io.zab.storage.Background;
import io.zab.storage.DiskStore;
import io.zab.storage.Store;
import io.zab.testkit.internal.disk.SimDisk;
import java.io.IOException;
import java.util.UUID;
import java.util.random.RandomGenerator;

/** Opens data directories for the simulator. */
public final class SimDirectories {
    /** The production storage code. */
    public static final Directory PRODUCTION =
            (disk, peer, segmentBytes, random) -> open(disk, peer, segmentBytes, random, Background.INLINE);

    private SimDirectories() {}

    static Store open(SimDisk disk, PeerId peer, int segmentBytes, RandomGenerator random, Background background)
            throws IOException {
        return DiskStore.open(
                disk,
                "peer " + peer,
                "simulated",
                peer,
                () -> new StorageId(new UUID(random.nextLong(), random.nextLong())),
                segmentBytes,
                background,
                random::nextLong);
    }
}
