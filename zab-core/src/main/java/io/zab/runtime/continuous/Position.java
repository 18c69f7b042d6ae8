package io.zab.runtime.continuous;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Place;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A log position and its leader time.
 *
 * @param millis 0 if the time is unknown, because a snapshot records none
 */
public record Position(Place place, long millis) {
    static Position after(Batch batch) {
        return new Position(new Place(batch.last(), batch.leadership()), batch.leaderTimeMillis());
    }

    public Zxid zxid() {
        return place.zxid();
    }

    public @Nullable Instant time() {
        return millis == 0 ? null : Instant.ofEpochMilli(millis);
    }

    /** Returns whether both are the same record of the same history. */
    boolean isAt(Place other) {
        return zxid().equals(other.zxid()) && !place.contradicts(other);
    }

    @Override
    public String toString() {
        return millis == 0 ? zxid().toString() : zxid() + " (" + time() + ")";
    }
}
