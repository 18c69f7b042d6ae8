package io.zab;

/**
 * The position of a transaction in the total order, made of an epoch and a counter and written as
 * {@code epoch:counter}.
 *
 * <p>The 29-bit epoch and the 34-bit counter are packed into one non-negative {@code long}. Comparing {@link #value()}
 * numerically orders by epoch first, so external systems can use the value as a fencing token.
 *
 * <p>{@code e:0} is the epoch record, the first record of epoch {@code e}. {@link #NONE} ({@code 0:0}) precedes every
 * record.
 *
 * @param value the packed epoch and counter; never negative
 */
public record Zxid(long value) implements Comparable<Zxid> {
    private static final int COUNTER_BITS = 34;

    /** The largest counter of an epoch. */
    public static final long MAX_COUNTER = (1L << COUNTER_BITS) - 1;

    /** The largest epoch. */
    public static final long MAX_EPOCH = (1L << 29) - 1;

    /** The position before the first record. */
    public static final Zxid NONE = new Zxid(0);

    public Zxid {
        if (value < 0) {
            throw new IllegalArgumentException("A zxid is never negative, but was " + value);
        }
    }

    /**
     * Returns the zxid with the given epoch and counter.
     *
     * @param epoch from 0 to {@link #MAX_EPOCH}
     * @param counter from 0 to {@link #MAX_COUNTER}
     * @throws IllegalArgumentException if either is out of range
     */
    public static Zxid of(long epoch, long counter) {
        if (epoch < 0 || epoch > MAX_EPOCH) {
            throw new IllegalArgumentException("Epoch " + epoch + " is outside 0.." + MAX_EPOCH);
        }
        if (counter < 0 || counter > MAX_COUNTER) {
            throw new IllegalArgumentException("Counter " + counter + " is outside 0.." + MAX_COUNTER);
        }
        return new Zxid(epoch << COUNTER_BITS | counter);
    }

    /**
     * Parses a zxid.
     *
     * @param text the zxid as {@code epoch:counter}, such as {@code 3:17}
     * @throws IllegalArgumentException if {@code text} is not a valid zxid
     */
    public static Zxid parse(String text) {
        int colon = text.indexOf(':');
        try {
            if (colon > 0) {
                return of(Long.parseLong(text.substring(0, colon)), Long.parseLong(text.substring(colon + 1)));
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "Not a zxid: \"" + text + "\". Write it as epoch:counter, such as 3:17", e);
        }
        throw new IllegalArgumentException("Not a zxid: \"" + text + "\". Write it as epoch:counter, such as 3:17");
    }

    /** Returns the epoch. */
    public long epoch() {
        return value >>> COUNTER_BITS;
    }

    /** Returns the counter within the epoch. Counter 0 is the epoch record. */
    public long counter() {
        return value & MAX_COUNTER;
    }

    /**
     * Returns the zxid {@code n} positions later in the same epoch.
     *
     * @throws IllegalArgumentException if the resulting counter is out of range
     */
    public Zxid plus(long n) {
        return of(epoch(), counter() + n);
    }

    /**
     * Returns whether {@code next} may directly follow this zxid in a log. It must be either the next counter in the
     * same epoch or the epoch record of a later epoch.
     */
    public boolean isFollowedBy(Zxid next) {
        return next.epoch() == epoch()
                ? next.counter() == counter() + 1 && epoch() > 0
                : next.epoch() > epoch() && next.counter() == 0;
    }

    /** Returns whether this zxid is before {@code other}. */
    public boolean isBefore(Zxid other) {
        return value < other.value;
    }

    /** Returns whether this zxid is after {@code other}. */
    public boolean isAfter(Zxid other) {
        return value > other.value;
    }

    /** Returns the later of two zxids. */
    public static Zxid max(Zxid a, Zxid b) {
        return a.value >= b.value ? a : b;
    }

    /** Returns the earlier of two zxids. */
    public static Zxid min(Zxid a, Zxid b) {
        return a.value <= b.value ? a : b;
    }

    @Override
    public int compareTo(Zxid other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return epoch() + ":" + counter();
    }
}
