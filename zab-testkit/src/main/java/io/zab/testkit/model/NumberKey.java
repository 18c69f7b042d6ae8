package io.zab.testkit.model;

/**
 * A zxid, or the number of a request or a read, as the key of a hash map. {@link Long#hashCode} folds one half of a number onto the other, and both halves of
 * these are small: hundreds of them would share a dozen buckets.
 *
 * @param value the number
 */
public record NumberKey(long value) {
    @Override
    public boolean equals(Object other) {
        return other instanceof NumberKey key && key.value == value;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(Mix.in(0, value));
    }
}
