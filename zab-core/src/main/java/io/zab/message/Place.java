package io.zab.message;

import io.zab.Zxid;

/**
 * A log position: a zxid and the leadership id of its epoch. The zxid alone is ambiguous if an epoch was started twice
 * after an undetected rollback.
 *
 * @param zxid the record's zxid
 * @param leadership the {@linkplain BootId#leadership() leadership id} of the process that led the epoch, or 0 if it is
 *     unknown
 */
public record Place(Zxid zxid, int leadership) {
    /** The position before the first record of any history. */
    public static final Place NONE = new Place(Zxid.NONE, 0);

    /** Returns the epoch of the zxid. */
    public long epoch() {
        return zxid.epoch();
    }

    /** Returns whether the two positions have the same epoch but different leader processes, so no history has both. */
    public boolean contradicts(Place other) {
        return epoch() == other.epoch() && leadership != 0 && other.leadership != 0 && leadership != other.leadership;
    }

    /** Returns the later position. For equal zxids, prefers the one whose leadership id is known. */
    public static Place max(Place a, Place b) {
        return b.zxid.isAfter(a.zxid) || b.zxid.equals(a.zxid) && a.leadership == 0 ? b : a;
    }

    @Override
    public String toString() {
        return zxid.toString();
    }
}
