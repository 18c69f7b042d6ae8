package io.zab.message;

import io.zab.PeerId;
import io.zab.Zxid;

/**
 * An observation of the highest durable state of one data directory (rule B9). A directory that later reports less has
 * been rolled back: it was restored from a copy, or its disk lost fsynced data.
 *
 * @param peer the peer that owns the directory
 * @param storage the directory's id
 * @param promise the highest accepted epoch observed
 * @param epoch the latest epoch in which it was observed to acknowledge a record, or 0 if there is none
 * @param end the last zxid it acknowledged to the leader of that epoch
 */
public record Sighting(PeerId peer, StorageId storage, long promise, long epoch, Zxid end) {
    /** The accepted epoch that marks a rolled-back directory. No state that a directory reports can reach it. */
    private static final long NEVER_AGAIN = Zxid.MAX_EPOCH;

    /** Returns an empty observation of that directory. */
    public static Sighting none(PeerId peer, StorageId storage) {
        return new Sighting(peer, storage, 0, 0, Zxid.NONE);
    }

    /** Returns whether this observation concerns that directory. */
    public boolean isOf(PeerId whose, StorageId which) {
        return peer.equals(whose) && storage.equals(which);
    }

    /** Returns this observation with the accepted epoch raised to at least {@code to}. */
    public Sighting promised(long to) {
        return to <= promise ? this : new Sighting(peer, storage, to, epoch, end);
    }

    /**
     * Returns this observation with an acknowledgement of {@code upTo} in epoch {@code of} added. It replaces
     * acknowledgements from earlier epochs, because a later leader may have truncated those records.
     */
    public Sighting holding(long of, Zxid upTo) {
        Sighting raised = promised(of);
        boolean more = of > epoch || of == epoch && upTo.isAfter(end);
        return more ? new Sighting(peer, storage, raised.promise, of, upTo) : raised;
    }

    /** Returns this observation with the directory marked as rolled back. */
    public Sighting forgetful() {
        return promised(NEVER_AGAIN);
    }

    /** Returns whether the directory is marked as rolled back. */
    public boolean isForgetful() {
        return promise >= NEVER_AGAIN;
    }

    /** Merges this observation with another one of the same directory. */
    public Sighting and(Sighting other) {
        return holding(other.epoch, other.end).promised(other.promise);
    }

    /** Returns the part of this observation that certainly predates the directory's acceptance of epoch {@code of}. */
    public Sighting before(long of) {
        Sighting earlier = epoch < of ? new Sighting(peer, storage, epoch, epoch, end) : none(peer, storage);
        return promise < of ? earlier.promised(promise) : earlier;
    }

    /**
     * Returns whether this observation exceeds the reported state, which indicates a rollback. Log ends are compared
     * only within one epoch, where they never decrease. After accepting a later epoch, a log may be truncated.
     */
    public boolean exceeds(long shownPromise, Zxid shownEnd) {
        return shownPromise < promise || shownPromise == epoch && shownEnd.isBefore(end);
    }

    @Override
    public String toString() {
        if (isForgetful()) {
            return "detected as rolled back";
        }
        return "accepted epoch " + promise + (epoch == 0 ? "" : " and " + end + " acknowledged in epoch " + epoch);
    }
}
