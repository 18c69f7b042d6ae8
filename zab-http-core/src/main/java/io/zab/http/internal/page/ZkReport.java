package io.zab.http.internal.page;

import java.util.List;

/**
 * What the page shows of a node's ZooKeeper server. The counts are those of {@code ZkStatus}.
 *
 * @param clients the connections with the most watches, and among equals the oldest
 */
public record ZkReport(
        boolean serving,
        int nodes,
        int ephemeralNodes,
        long treeBytes,
        int sessions,
        int localSessions,
        int connections,
        int watches,
        int watchedPaths,
        List<Client> clients) {

    /** One connection. Its session is in hexadecimal, as clients log it, or empty before the handshake. */
    public record Client(
            String session,
            String address,
            boolean secure,
            long timeoutMillis,
            long since,
            int watches,
            long requests) {}
}
