package io.zab.testkit.internal.sim;

import io.zab.testkit.internal.model.Mix;
import java.util.SplittableRandom;

/**
 * Derives an independent random source for each purpose from one seed, so that using one does not affect the others.
 */
public final class Randoms {
    private Randoms() {}

    /** Returns the source for a seed and a purpose. */
    public static SplittableRandom of(long seed, String purpose) {
        long hash = Mix.in(0x5EEDL, seed);
        for (int i = 0; i < purpose.length(); i++) {
            hash = Mix.in(hash, purpose.charAt(i));
        }
        return new SplittableRandom(hash);
    }

    /** Takes a numeric purpose, for hot paths where building a string would cost too much. */
    static SplittableRandom of(long seed, int... purpose) {
        long hash = Mix.in(0x5EEDL, seed);
        for (int part : purpose) {
            hash = Mix.in(hash, part);
        }
        return new SplittableRandom(hash);
    }
}
