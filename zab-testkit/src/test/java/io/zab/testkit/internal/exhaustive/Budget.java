package io.zab.testkit.internal.exhaustive;

/**
 * The faults and requests still allowed on a path. Each count takes four bits of one int, which is part of the state.
 */
enum Budget {
    CRASH,
    WIPE,
    BREAK,
    TIMEOUT,
    SUBMIT,
    READ,
    /** A peer leads or follows regardless of the votes. */
    FORCE_LEADER,
    TRANSFER;

    static final int MAX = 15;
    private static final int BITS = 4;

    int in(int all) {
        return all >>> ordinal() * BITS & MAX;
    }

    int with(int all, int count) {
        return all & ~(MAX << ordinal() * BITS) | count << ordinal() * BITS;
    }

    int minusOne(int all) {
        return all - (1 << ordinal() * BITS);
    }
}
