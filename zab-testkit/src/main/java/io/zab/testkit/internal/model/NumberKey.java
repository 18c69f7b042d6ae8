package io.zab.testkit.internal.model;

/**
 * A hash map key for a zxid or a request number. Both 32-bit halves of these are small, so {@link Long#hashCode} would
 * put hundreds of them into a dozen buckets.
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
