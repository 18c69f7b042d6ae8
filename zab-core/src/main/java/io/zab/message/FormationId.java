package io.zab.message;

import java.util.UUID;

/**
 * The cluster identity, chosen at random during bootstrap (rule B2). It keeps an old data directory from joining a new
 * cluster that has the same name.
 *
 * @param value 128 random bits
 */
public record FormationId(UUID value) implements Comparable<FormationId> {
    @Override
    public int compareTo(FormationId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value.toString();
    }
}
