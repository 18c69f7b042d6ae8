package io.zab.server.cli;

import io.zab.Role;
import io.zab.embedded.internal.admin.Quorum;
import io.zab.server.client.NodeClient;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds out from the nodes' status whether they lack a quorum. A status that cannot be read proves nothing. */
record QuorumProbe(NodeClient client) {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final long RETRY_MILLIS = 200;

    /** Returns why the node with this status has no quorum, or null; see {@link Quorum#shortage}. */
    static @Nullable String shortage(Map<String, @Nullable Object> status) {
        if (!Role.LOOKING.toString().equals(status.get("role"))
                || !(status.get("members") instanceof Map<?, ?> members)) {
            return null;
        }
        List<@Nullable Object> reachable = new ArrayList<>(list(members.get("observers")));
        reachable.add(status.get("id"));
        for (Object each : list(status.get("peers"))) {
            if (each instanceof Map<?, ?> peer && Boolean.TRUE.equals(peer.get("connected"))) {
                reachable.add(peer.get("id"));
            }
        }
        return Quorum.shortage(reachable, list(members.get("voters")), list(members.get("pendingVoters")));
    }

    private static List<?> list(@Nullable Object value) {
        return value instanceof List<?> list ? list : List.of();
    }

    /** Returns a sentence if the server reports that it has no quorum, and otherwise null. */
    @Nullable
    String ask(URI server) throws InterruptedException {
        try {
            return report(server);
        } catch (IOException _) {
            return null;
        }
    }

    private @Nullable String report(URI server) throws IOException, InterruptedException {
        String shortage = shortage(client.get(server, "/status", TIMEOUT).json());
        return shortage == null ? null : Quorum.MISSING + ": " + shortage;
    }

    /** Waits until a server may have a quorum, and returns nothing. Returns the servers' reports if the outage lasts. */
    List<String> await(List<URI> servers) throws InterruptedException {
        long end = System.nanoTime() + Quorum.OUTAGE_WAIT.toNanos();
        while (true) {
            List<String> reports = outage(servers);
            if (reports.isEmpty() || System.nanoTime() - end >= 0) {
                return reports;
            }
            Thread.sleep(RETRY_MILLIS);
        }
    }

    private List<String> outage(List<URI> servers) throws InterruptedException {
        List<String> reports = new ArrayList<>();
        for (URI server : servers) {
            try {
                String report = report(server);
                if (report == null) {
                    return List.of();
                }
                reports.add(server + ": " + report);
            } catch (NodeClient.NotConnectedException _) {
                // The request could not reach this server either.
            } catch (IOException _) {
                return List.of();
            }
        }
        return reports;
    }
}
