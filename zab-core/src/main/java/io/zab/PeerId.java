package io.zab;

/**
 * The number that identifies a node in its cluster, independent of its address.
 *
 * <p>The id also breaks ties in elections: if two nodes have equally recent logs and equal priorities, the higher id
 * wins. A node that is restoring a snapshot has the lowest priority until it finishes.
 *
 * @param value the id, from 1 to {@value #MAX}
 */
public record PeerId(int value) implements Comparable<PeerId> {
    /** The largest id. */
    public static final int MAX = 65_535;

    public PeerId {
        if (value < 1 || value > MAX) {
            throw new IllegalArgumentException("Peer id " + value + " is outside 1.." + MAX);
        }
    }

    /**
     * Returns the id with the given value.
     *
     * @throws IllegalArgumentException if {@code value} is not between 1 and {@value #MAX}
     */
    public static PeerId of(int value) {
        return new PeerId(value);
    }

    @Override
    public int compareTo(PeerId other) {
        return Integer.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Integer.toString(value);
    }
}
