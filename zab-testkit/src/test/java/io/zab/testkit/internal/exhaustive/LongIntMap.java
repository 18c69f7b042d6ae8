package io.zab.testkit.internal.exhaustive;

/** A map from long to int that takes about 24 bytes per entry, a quarter of a boxed map. */
final class LongIntMap {
    private static final int NONE = -1;

    private long[] keys = new long[1 << 10];
    /** The value plus one; 0 marks an empty slot. */
    private int[] numbers = new int[1 << 10];

    private int size;

    /** Returns the value of {@code key}, or -1. */
    int of(long key) {
        return numbers[slot(keys, numbers, key)] - 1;
    }

    /** Sets the value of {@code key} if it has none. Returns the previous value, or -1. */
    int putIfAbsent(long key, int number) {
        int at = slot(keys, numbers, key);
        if (numbers[at] != 0) {
            return numbers[at] - 1;
        }
        keys[at] = key;
        numbers[at] = number + 1;
        if (++size > keys.length / 2) {
            grow();
        }
        return NONE;
    }

    private void grow() {
        long[] larger = new long[2 * keys.length];
        int[] theirs = new int[larger.length];
        for (int i = 0; i < keys.length; i++) {
            if (numbers[i] != 0) {
                int at = slot(larger, theirs, keys[i]);
                larger[at] = keys[i];
                theirs[at] = numbers[i];
            }
        }
        keys = larger;
        numbers = theirs;
    }

    /** Returns the slot that holds {@code key}, or the empty slot where it belongs. */
    private static int slot(long[] keys, int[] numbers, long key) {
        int mask = keys.length - 1;
        // Scramble the bits, because keys are often consecutive.
        int at = (int) (key * 0x9E3779B97F4A7C15L >>> 32) & mask;
        while (numbers[at] != 0 && keys[at] != key) {
            at = at + 1 & mask;
        }
        return at;
    }
}
