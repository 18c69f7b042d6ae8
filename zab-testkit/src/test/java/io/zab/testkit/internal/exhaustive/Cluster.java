package io.zab.testkit.internal.exhaustive;

import io.zab.PeerId;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The peers of a search. The first {@code founders} bootstrap the cluster. The others are spares, which follow as observers
 * until a voter change adds them.
 */
record Cluster(int size, int founders) {
    /** Returns the feature level, which allows voter changes only if there are spares. */
    int level() {
        return founders == size ? 1 : 2;
    }

    /** Returns the peer list in the settings of peer {@code id}. */
    SortedSet<PeerId> listedBy(int id) {
        return peers((1 << (id <= founders ? founders : size)) - 1);
    }

    /** Returns the bit of one peer in a set of peers. */
    static int bit(int id) {
        return 1 << id - 1;
    }

    /** Returns the peers whose {@linkplain #bit bits} are set. */
    static SortedSet<PeerId> peers(int bits) {
        SortedSet<PeerId> peers = new TreeSet<>();
        for (int id = 1; bit(id) <= bits; id++) {
            if ((bits & bit(id)) != 0) {
                peers.add(PeerId.of(id));
            }
        }
        return peers;
    }
}
