package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * The machines of a run. The founders come first, then the spares, then the dial-only observers.
 *
 * @param founders the number of peers that bootstrap the cluster
 * @param spares the number of listening peers that an operator may add as voters
 * @param observers the number of dial-only observers
 */
record Layout(int founders, int spares, int observers) {
    /** Growth from one voter is the most common change in practice. */
    private static final int[] FOUNDERS = {1, 1, 1, 2, 3, 3, 3, 3, 4, 5};

    private static final int[] OBSERVERS = {0, 0, 1, 2, 2, 3};

    /** Chooses a layout for voter changes. If {@code founders} is 0, chooses their number too. */
    static Layout choose(SplittableRandom random, int founders) {
        int chosen = FOUNDERS[random.nextInt(FOUNDERS.length)];
        int first = founders == 0 ? chosen : founders;
        int spares = first == 1 ? 2 + random.nextInt(3) : 1 + random.nextInt(first > 3 ? 2 : 3);
        return new Layout(first, spares, OBSERVERS[random.nextInt(OBSERVERS.length)]);
    }

    /** Returns the number of peers that listen. */
    int listening() {
        return founders + spares;
    }

    int size() {
        return listening() + observers;
    }

    /** Returns the ids from 1 to {@code last}. */
    static SortedSet<PeerId> upTo(int last) {
        SortedSet<PeerId> ids = new TreeSet<>();
        for (int id = 1; id <= last; id++) {
            ids.add(PeerId.of(id));
        }
        return ids;
    }
}
