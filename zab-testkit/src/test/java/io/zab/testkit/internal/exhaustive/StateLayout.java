package io.zab.testkit.internal.exhaustive;

/**
 * The layout of a cluster state as an int array: the state numbers of each member and of the model, the remaining
 * budget, each link, and each link queue. Equal arrays are the same state.
 */
final class StateLayout {
    private final int size;
    private final int pairs;

    StateLayout(int size) {
        this.size = size;
        this.pairs = size * (size - 1) / 2;
    }

    int length() {
        return size + 2 + 3 * pairs;
    }

    /** Returns the index of peer {@code id}, counted from 1. */
    int member(int id) {
        return id - 1;
    }

    /** Returns the index of the state of the model and the invariant checkers. */
    int modelState() {
        return size;
    }

    int budget() {
        return size + 1;
    }

    /**
     * Returns the index of the link between two peers. Its low bits say which ends are up and whether it is broken; the
     * rest is its number.
     */
    int link(int a, int b) {
        int low = Math.min(a, b);
        int high = Math.max(a, b);
        return size + 2 + (high - 1) * (high - 2) / 2 + low - 1;
    }

    /** Returns the index of the queue from a to b. */
    int queue(int a, int b) {
        return size + 2 + pairs + (a - 1) * (size - 1) + (b < a ? b - 1 : b - 2);
    }

    // ---- Link encoding

    static final int BROKEN = 4;
    private static final int NUMBER = 3;

    static long number(int link) {
        return link >>> NUMBER;
    }

    /** Returns the bit for {@code a}'s end of its link to {@code b}. */
    static int end(int a, int b) {
        return a < b ? 1 : 2;
    }

    static boolean isUp(int link, int a, int b) {
        return (link & end(a, b)) != 0;
    }

    static boolean isBroken(int link) {
        return (link & BROKEN) != 0;
    }

    /** Returns the next link between the same peers, with both ends up. */
    static int reconnected(int link) {
        return (link >>> NUMBER) + 1 << NUMBER | 3;
    }

    /** Returns the link after {@code a}'s end has gone down. */
    static int without(int link, int a, int b) {
        return link & ~end(a, b) | BROKEN;
    }
}
