package io.zab;

/**
 * The outcome of a proposal that this node has applied.
 *
 * <p>The result array is not copied, and {@code equals} compares it by identity. Do not modify it: the state machine
 * may still refer to it.
 *
 * @param zxid the transaction's position in the total order
 * @param result what this node's state machine returned for the transaction; never null
 */
public record Applied(Zxid zxid, byte[] result) {}
