package io.zab.recipes.election;

import io.zab.PeerId;

/**
 * The leader of an election.
 *
 * @param peer the node that leads
 * @param token the fencing token of its leadership
 */
public record Leader(PeerId peer, long token) {}
