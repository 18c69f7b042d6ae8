package io.zab.protocol.replica;

import io.zab.protocol.control.Standing;

/**
 * What comparisons have found wrong with this node's state. It outlasts a restart.
 *
 * @param standing {@code SUSPENDED}, {@code DISPUTED} if the dispute is about a database, or else {@code SERVING}
 * @param rowsDiffer whether a majority shares other rows (rule C12)
 */
public record StoredVerdict(Standing standing, boolean rowsDiffer) {
    public static final StoredVerdict NONE = new StoredVerdict(Standing.SERVING, false);
}
