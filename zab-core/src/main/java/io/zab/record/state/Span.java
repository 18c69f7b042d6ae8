package io.zab.record.state;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The keys between two bounds, in the order of their bytes. It is empty if the bounds meet or cross.
 *
 * @param low inclusive
 * @param high exclusive; null for none
 */
public record Span(Key low, @Nullable Key high) {
    public static final Span ALL = new Span(new Key(new byte[0]), null);

    /** Returns the span of a single key. */
    public static Span of(Key key) {
        return new Span(key, after(key));
    }

    /** Returns the span of the keys that begin with these bytes. */
    public static Span withPrefix(byte[] prefix) {
        int length = prefix.length;
        while (length > 0 && prefix[length - 1] == (byte) 0xFF) {
            length--;
        }
        if (length == 0) {
            return new Span(new Key(prefix), null);
        }
        byte[] high = Arrays.copyOf(prefix, length);
        high[length - 1]++;
        return new Span(new Key(prefix), new Key(high));
    }

    /** Returns the lowest possible key above this one. */
    public static Key after(Key key) {
        return new Key(Arrays.copyOf(key.bytes(), key.bytes().length + 1));
    }

    public boolean isEmpty() {
        return !endsAbove(low);
    }

    public boolean contains(Key key) {
        return low.compareTo(key) <= 0 && endsAbove(key);
    }

    boolean endsAbove(Key key) {
        return high == null || high.compareTo(key) > 0;
    }

    /** Returns whether this span ends at or above the other's end. */
    boolean reaches(Span other) {
        return high == null || (other.high != null && high.compareTo(other.high) >= 0);
    }

    /** Returns the part from a key on. */
    public Span from(Key inclusive) {
        return inclusive.compareTo(low) > 0 ? new Span(inclusive, high) : this;
    }

    /** Returns the part below a key. */
    public Span until(Key exclusive) {
        return endsAbove(exclusive) ? new Span(low, exclusive) : this;
    }

    /** Returns the position of its first key. */
    public int start(Tree keys) {
        return low.bytes().length == 0 ? 0 : keys.countBelow(low, false);
    }

    /** Returns the position after its last key. It is below the start if the bounds have crossed around a key. */
    public int end(Tree keys) {
        return high == null ? keys.size() : keys.countBelow(high, false);
    }

    public int countIn(Tree keys) {
        return Math.max(0, end(keys) - start(keys));
    }

    public Tree removeFrom(Tree keys) {
        return keys.removeRange(start(keys), end(keys));
    }
}
