package io.zab.message;

import java.util.UUID;

/**
 * The identity of one process incarnation, chosen at random on every start (rule A1). It distinguishes two processes
 * that use the same peer id.
 *
 * @param value 128 random bits
 */
public record BootId(UUID value) implements Comparable<BootId> {
    /**
     * Returns the leadership id that this process writes into the batches of epochs it leads. The id is the XOR of the
     * four 32-bit words of the boot id, or 1 if that is 0.
     */
    public int leadership() {
        long half = value.getMostSignificantBits() ^ value.getLeastSignificantBits();
        int folded = (int) (half ^ half >>> 32);
        return folded == 0 ? 1 : folded;
    }

    @Override
    public int compareTo(BootId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value.toString();
    }
}
