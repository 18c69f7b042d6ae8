package io.zab.testkit.sim;

import io.zab.testkit.model.Mix;
import java.util.SplittableRandom;

/** One random source for each purpose, all from one seed: a draw more in one does not shift the others. */
public final class Randoms {
    private Randoms() {}

    /** The source of that seed for that purpose. */
    public static SplittableRandom of(long seed, String purpose) {
        long hash = Mix.in(0x5EEDL, seed);
        for (int i = 0; i < purpose.length(); i++) {
            hash = Mix.in(hash, purpose.charAt(i));
        }
        return new SplittableRandom(hash);
    }

    /** The same for what is drawn so often that to name it in words would take longer than to draw. */
    static SplittableRandom of(long seed, int... purpose) {
        long hash = Mix.in(0x5EEDL, seed);
        for (int part : purpose) {
            hash = Mix.in(hash, part);
        }
        return new SplittableRandom(hash);
    }
}
