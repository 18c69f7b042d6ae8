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

    public Message leasedTo(ClaimId claim, long zxid) {
        return new Message(queue, priority, value, Status.LEASED, attempts + 1, zxid, claim);
    }
}
