package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.storage.Store;
import io.zab.testkit.internal.disk.SimDisk;
import java.io.IOException;
import java.util.random.RandomGenerator;

/** Opens the production storage code on a simulated disk. */
@FunctionalInterface
public interface Directory {
    /**
     * Opens a peer's directory, and initializes it if it is empty.
     *
     * @param random the source of the storage id
     */
    Store open(SimDisk disk, PeerId peer, int segmentBytes, RandomGenerator random) throws IOException;
}
