package io.zab.recipes.internal.format;

/**
 * A message in a queue. Its id is the zxid of its offer.
 *
 * @param token the zxid of the record that last delivered it
 * @param taker the take that holds it; {@link ClaimId#NONE} unless it is leased
 */
public record Message(
        String queue, int priority, byte[] value, Status status, int attempts, long token, ClaimId taker) {
    /** The constants' names are stored in snapshots. */
    public enum Status {
        DELAYED,
        READY,
        LEASED,
        DEAD
    }

    public Message unleased(Status next, int attemptsSoFar) {
        return new Message(queue, priority, value, next, attemptsSoFar, token, ClaimId.NONE);
    }

    /** Returns whether the message is delayed after a failed attempt, rather than by its offer. */
    public boolean awaitsRetry() {
        return status == Status.DELAYED && attempts > 0;
    }

    /** Returns an equal message that shares its queue's name and its absent taker with the others. */
    public Message compact() {
        return new Message(
                queue.intern(), priority, value, status, attempts, token, taker.isNone() ? ClaimId.NONE : taker);
    }

    public Message leasedTo(ClaimId claim, long zxid) {
        return new Message(queue, priority, value, Status.LEASED, attempts + 1, zxid, claim);
    }
}
