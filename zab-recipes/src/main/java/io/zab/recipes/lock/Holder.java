package io.zab.recipes.lock;

import io.zab.PeerId;

/**
 * A hold as the cluster sees it.
 *
 * @param peer the node that has the hold
 * @param token its fencing token
 * @param permits its permits of a semaphore; otherwise 1
 * @param exclusive whether it excludes every other hold
 * @param revoked whether a forced release of it is in progress
 */
public record Holder(PeerId peer, long token, int permits, boolean exclusive, boolean revoked) {}
