package io.zab.zookeeper;

import java.time.Duration;

/**
 * The counters of one node's {@link ZkServer}. Totals and latencies cover the time since its start.
 *
 * @param serving whether the node admits clients
 * @param zxid the last zxid that this node has applied, as clients see it
 * @param nodes the nodes in the tree, including the four built-in ones
 * @param ephemeralNodes the ephemeral nodes in the tree
 * @param treeBytes the estimated heap of the tree, which {@link ZkServerBuilder#treeBytesMax} limits
 * @param sessions the open sessions in the whole cluster
 * @param localSessions the sessions that this node times, with or without a connection
 * @param connections this node's open connections
 * @param watches the watches of those connections, counting one per connection and path
 * @param watchedPaths the distinct paths of those watches
 * @param clientBytes the estimated memory of those connections, which {@link ZkServerBuilder#clientBytesMax} limits
 * @param outstandingRequests the requests that have been read but not answered
 * @param packetsReceived the frames received from clients
 * @param packetsSent the replies and events for clients
 * @param latencyMin the shortest time between reading a request and answering it
 * @param latencyMean the mean of that time
 * @param latencyMax the maximum of that time
 */
public record ZkStatus(
        boolean serving,
        long zxid,
        int nodes,
        int ephemeralNodes,
        long treeBytes,
        int sessions,
        int localSessions,
        int connections,
        int watches,
        int watchedPaths,
        long clientBytes,
        int outstandingRequests,
        long packetsReceived,
        long packetsSent,
        Duration latencyMin,
        Duration latencyMean,
        Duration latencyMax) {}
