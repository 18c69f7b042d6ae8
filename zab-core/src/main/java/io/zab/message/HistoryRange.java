package io.zab.message;

import io.zab.Zxid;

/**
 * The readable range of a history.
 *
 * @param base the records in {@code (base, last]} can be read; a snapshot covers everything up to the base
 * @param ends the epoch ends from the epoch of the base on, and some earlier ones
 */
public record HistoryRange(Zxid base, EpochEnds ends) {
    /**
     * Returns whether this history does not contain {@code committed}. A record older than all listed epochs is assumed
     * to be contained.
     */
    public boolean lacks(Place committed) {
        Zxid known = Zxid.min(base, ends.ends().getFirst().zxid());
        return ends.contradict(committed) || committed.zxid().isAfter(known) && !ends.cover(committed.zxid(), known);
    }

    /** The position of the base, which is always committed. */
    Place basePlace() {
        return new Place(base, ends.leadershipOf(base.epoch()));
    }

    /** Returns the last zxid of the history. */
    public Zxid last() {
        return ends.last();
    }
}
