package io.zab.spring;

/**
 * Published when this node has become the leader of the cluster.
 *
 * <p>A paused leader does not know that it has been replaced. Pass the epoch as a fencing token with every change to an
 * external system.
 *
 * @param epoch this leader's epoch, which is higher than that of every earlier leader
 */
public record LeadershipGrantedEvent(long epoch) {}
