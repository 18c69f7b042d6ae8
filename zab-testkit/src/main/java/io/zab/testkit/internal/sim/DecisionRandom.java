package io.zab.testkit.internal.sim;

import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * The random source for faults. Each decision gets its own stream, derived from the seed and the decision id, so
 * omitting one decision does not change the others.
 */
final class DecisionRandom implements RandomGenerator {
    private final long seed;
    private SplittableRandom current;

    DecisionRandom(long seed) {
        this.seed = seed;
        this.current = Randoms.of(seed, "faults");
    }

    /** Switches to the start of this decision's stream. */
    void select(String decision) {
        current = Randoms.of(seed, "fault " + decision);
    }

    @Override
    public long nextLong() {
        return current.nextLong();
    }
}
