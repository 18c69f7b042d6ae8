package io.zab.zookeeper;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;

/**
 * One client's connection to a {@link ZkServer}.
 *
 * @param address the client's address
 * @param secure whether the connection uses TLS
 * @param session the session's id, or 0 before the handshake has finished
 * @param timeout the negotiated session timeout, or zero before the handshake has finished
 * @param established when the node accepted the connection
 * @param watches the number of paths that it watches
 * @param outstandingRequests the requests that have been read but not answered
 * @param packetsReceived the frames received from the client
 * @param packetsSent the replies and events for the client
 */
public record ZkConnection(
        InetSocketAddress address,
        boolean secure,
        long session,
        Duration timeout,
        Instant established,
        int watches,
        int outstandingRequests,
        long packetsReceived,
        long packetsSent) {}
