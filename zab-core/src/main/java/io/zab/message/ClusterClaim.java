package io.zab.message;

/**
 * What a node reports about its cluster to a node that has the same cluster name but another cluster id. The two use it
 * to decide which of them may serve (rule B11).
 *
 * @param serving whether the sender's cluster is serving
 * @param soleVoter whether the sender is its cluster's only voter, and has not given way to another cluster
 * @param restored whether a restore from a backup made the sender the only voter
 * @param used false if the sender has not led since that restore
 * @param epoch the sender's accepted epoch
 */
public record ClusterClaim(boolean serving, boolean soleVoter, boolean restored, boolean used, long epoch) {}
