package io.zab.protocol.control;

/**
 * What comparisons have found wrong with this node's state. It outlasts a restart.
 *
 * @param standing {@code SUSPENDED}, {@code DISPUTED} if the dispute is about a database, or else {@code SERVING}
 * @param otherRows whether a majority shares other rows, which takes no node out of service (rule C12)
 */
public record ReplicaMark(Standing standing, boolean otherRows) {
    public static final ReplicaMark NONE = new ReplicaMark(Standing.SERVING, false);
}
