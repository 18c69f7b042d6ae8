package io.zab.spring;

/**
 * Published when this node no longer leads the cluster, or the application stops while it leads. Another node may
 * already be leading.
 *
 * @param epoch the epoch of the preceding {@link LeadershipGrantedEvent}
 */
public record LeadershipRevokedEvent(long epoch) {}
