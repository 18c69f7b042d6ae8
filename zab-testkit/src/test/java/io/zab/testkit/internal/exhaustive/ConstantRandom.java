package io.zab.testkit.internal.exhaustive;

import java.util.random.RandomGenerator;

/**
 * A random source that always returns one value, different for each process. That suffices for ids, and adds no state
 * that would distinguish two paths.
 */
record ConstantRandom(long value) implements RandomGenerator {
    @Override
    public long nextLong() {
        return value;
    }
}
