package io.zab.recipes.election;

import io.zab.PeerId;

/**
 * The leader of an election, with what it has published.
 *
 * @param peer the node that leads
 * @param token the fencing token of its leadership
 * @param payload what it passed to {@link Election#withPayload}; otherwise empty
 */
public record LeaderInfo(PeerId peer, long token, String payload) {}
