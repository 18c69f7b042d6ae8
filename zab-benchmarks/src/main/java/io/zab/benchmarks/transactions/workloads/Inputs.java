package io.zab.benchmarks.transactions.workloads;

import io.zab.benchmarks.cluster.Cluster;
import java.util.Random;
import java.util.random.RandomGenerator;

/** Random inputs that several loads need. */
final class Inputs {
    private static final String LETTERS =
            new String(new Random(0).ints(100_000, 'a', 'z' + 1).toArray(), 0, 100_000);

    private Inputs() {}

    static String text(RandomGenerator random, int length) {
        int start = random.nextInt(LETTERS.length() - length);
        return LETTERS.substring(start, start + length);
    }

    /** Returns a number from {@code min} to {@code max}, both included. */
    static int between(RandomGenerator random, int min, int max) {
        return random.nextInt(min, max + 1);
    }

    /** Returns a number below {@code count} that only this node chooses. */
    static int homeOf(RandomGenerator random, int node, int count) {
        return node + Cluster.NODES * random.nextInt(count / Cluster.NODES);
    }

    /** Returns a number below {@code count} that differs from {@code excluded}. */
    static int otherThan(RandomGenerator random, int excluded, int count) {
        return (excluded + random.nextInt(1, count)) % count;
    }
}
