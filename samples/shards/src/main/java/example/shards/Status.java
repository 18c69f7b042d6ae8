package example.shards;

import io.zab.NodeHealth;
import io.zab.NodeStatus;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.ZabNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Describes the groups of one process. It is ready, or safe to restart, only if all its nodes are. */
final class Status {
    private final List<String> lines = new ArrayList<>();
    private final Set<PeerId> listed = new TreeSet<>();
    private boolean ready = true;
    private NodeHealth.Check safe = NodeHealth.Check.passed("no group depends on this process");

    private Status() {}

    /** Returns a line for each group, and a last one for the process. */
    static String of(Shards shards) {
        Status status = new Status();
        shards.peers.stream().map(PeerAddress::peer).forEach(status.listed::add);
        Catalog.State catalog = shards.listed;
        status.ready = catalog != null;
        status.add(Groups.CATALOG, shards.catalogNode);
        new TreeMap<>(catalog == null ? Map.<String, Integer>of() : catalog.numbers()).forEach((prefix, number) -> {
            Shards.Shard shard = shards.open.get(prefix);
            status.add(prefix + " (" + Groups.shard(number) + ")", shard == null ? null : shard.node());
        });
        status.lines.add("process: " + (status.ready ? "ready" : "not ready") + ", "
                + (status.safe.ok() ? "safe to restart" : "not safe to restart: " + status.safe.reason()));
        return String.join(System.lineSeparator(), status.lines);
    }

    private void add(String name, ZabNode node) {
        if (node == null) {
            lines.add(name + ": not ready: it is not open; the log has any error");
            ready = false;
            return;
        }
        NodeStatus status = node.status();
        if (!status.bootstrapped() && !name.equals(Groups.CATALOG)) {
            // The node's own reason advises edits of its peer list, which the catalog provides here.
            lines.add(name + ": not ready: this process has not joined it yet. " + absent(status));
            ready = false;
            return;
        }
        NodeHealth health = node.health();
        Set<PeerId> voters = node.admin().members().voters();
        lines.add(name + ": leader " + (status.leader() == null ? "none" : status.leader()) + ", voters " + voters
                + (voters.equals(listed) ? "" : " but the peer list has " + listed) + ", "
                + (health.ready().ok()
                        ? "ready"
                        : "not ready: " + health.ready().reason()));
        ready &= health.ready().ok();
        // No quorum depends on a node that has not joined its group.
        if (safe.ok() && status.bootstrapped() && !health.safeToRestart().ok()) {
            safe = NodeHealth.Check.failed(
                    "in " + name + ", " + health.safeToRestart().reason());
        }
    }

    /** Says why a shard does not serve. {@code status} is null if the shard is not open. */
    static String waitsFor(NodeStatus status) {
        if (status == null) {
            return "This process cannot open it; see its log";
        }
        return absent(status) + status.notReadyReason();
    }

    private static String absent(NodeStatus status) {
        List<PeerId> absent = status.peers().stream()
                .filter(peer -> !peer.connected())
                .map(NodeStatus.Peer::id)
                .toList();
        return absent.isEmpty() ? "" : "It waits for process " + absent + ". ";
    }
}
