package io.zab.message;

import java.util.UUID;

/**
 * The identity of a data directory, chosen at random when it is created. Quorums count storage ids, not peer ids,
 * because a peer with a new directory has lost the records it acknowledged (rule B5).
 *
 * @param value 128 random bits
 */
public record StorageId(UUID value) implements Comparable<StorageId> {
    @Override
    public int compareTo(StorageId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value.toString();
    }
}
