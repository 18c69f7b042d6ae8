package io.zab.record.state;

import org.jspecify.annotations.Nullable;

/**
 * What a command has read and written of one key.
 *
 * @param value the value to store; null if the step removes the key or does not write
 */
@SuppressWarnings("ArrayRecordComponent") // Steps are never compared.
public record Step(Key key, Seen seen, boolean writes, byte @Nullable [] value) {
    /** What the command found. The order is that of the stored codes. */
    public enum Seen {
        /** The command does not depend on the key, for example because it has cleared the map. */
        NOTHING,
        ABSENT,
        PRESENT
    }

    public static Step read(Key key, Seen seen) {
        return new Step(key, seen, false, null);
    }
}
