package io.zab.zookeeper.internal.runtime;

import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.ZabNode;
import io.zab.zookeeper.ZkConnection;
import io.zab.zookeeper.ZkStatus;
import io.zab.zookeeper.internal.connection.FourLetterHandler;
import io.zab.zookeeper.internal.connection.ServerSettings;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Answers the four-letter words in ZooKeeper's layout, which health checks and exporters parse. */
public final class FourLetterWords implements FourLetterHandler {
    public static final List<String> SUPPORTED =
            List.of("ruok", "srvr", "stat", "mntr", "conf", "isro", "envi", "cons", "wchs");

    private static final List<String> UNSUPPORTED =
            List.of("crst", "dirs", "dump", "gtmk", "hash", "srst", "stmk", "wchc", "wchp");
    /** Clients choose features by this number, so it names the protocol and not zab's release. */
    private static final String VERSION = "3.9.5-zab, built on 2026-01-01 00:00 UTC";

    private static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests\n";

    private final ZkMount server;
    private final ServerSettings settings;
    private final ZabNode node;

    FourLetterWords(ZkMount server, ServerSettings settings, ZabNode node) {
        this.server = server;
        this.settings = settings;
        this.node = node;
    }

    @Override
    public @Nullable String answer(int bytes) {
        String word =
                new String(ByteBuffer.allocate(Integer.BYTES).putInt(bytes).array(), StandardCharsets.US_ASCII);
        if (UNSUPPORTED.contains(word)) {
            return word + " is not supported by zab.\n";
        } else if (!SUPPORTED.contains(word)) {
            return null;
        } else if (!settings.words().contains(word)) {
            return word + " is not executed because it is not in the whitelist.\n";
        }
        ZkStatus status = server.status();
        return switch (word) {
            case "ruok" -> "imok";
            case "envi" -> environment();
            case "isro" -> status.serving() ? "rw" : "null";
            default -> status.serving() ? report(word, status) : NOT_SERVING;
        };
    }

    private String report(String word, ZkStatus status) {
        return switch (word) {
            case "srvr" -> "Zookeeper version: " + VERSION + "\n" + summary(status);
            case "stat" -> "Zookeeper version: " + VERSION + "\nClients:\n" + connections(false) + summary(status);
            case "cons" -> connections(true);
            case "mntr" -> metrics(status);
            case "conf" -> configuration();
            default -> watches(status);
        };
    }

    private String summary(ZkStatus status) {
        return String.format(
                Locale.ROOT,
                "Latency min/avg/max: %d/%s/%d\nReceived: %d\nSent: %d\nConnections: %d\nOutstanding: %d\nZxid: 0x%x\nMode: %s\nNode count: %d\n",
                status.latencyMin().toMillis(),
                meanLatency(status),
                status.latencyMax().toMillis(),
                status.packetsReceived(),
                status.packetsSent(),
                status.connections(),
                status.outstandingRequests(),
                status.zxid(),
                mode(),
                status.nodes());
    }

    private static String meanLatency(ZkStatus status) {
        return String.format(Locale.ROOT, "%.4f", (double) status.latencyMean().toNanos() / 1e6);
    }

    private String mode() {
        NodeStatus status = node.status();
        Set<PeerId> voters = node.admin().members().voters();
        if (!voters.contains(status.id())) {
            return "observer";
        }
        return voters.size() == 1 ? "standalone" : status.role() == Role.LEADING ? "leader" : "follower";
    }

    private String connections(boolean withSessions) {
        StringBuilder text = new StringBuilder();
        for (ZkConnection each : server.connections()) {
            text.append(String.format(
                    Locale.ROOT,
                    " %s[1](queued=%d,recved=%d,sent=%d",
                    each.address(),
                    each.outstandingRequests(),
                    each.packetsReceived(),
                    each.packetsSent()));
            if (withSessions && each.session() != 0) {
                text.append(String.format(
                        Locale.ROOT,
                        ",sid=0x%x,est=%d,to=%d",
                        each.session(),
                        each.established().toEpochMilli(),
                        each.timeout().toMillis()));
            }
            text.append(")\n");
        }
        return text.append('\n').toString();
    }

    private String watches(ZkStatus status) {
        long watching =
                server.connections().stream().filter(each -> each.watches() > 0).count();
        return watching + " connections watching " + status.watchedPaths() + " paths\nTotal watches:" + status.watches()
                + "\n";
    }

    private String metrics(ZkStatus status) {
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("zk_version", VERSION);
        values.put("zk_server_state", mode());
        values.put("zk_avg_latency", meanLatency(status));
        values.put("zk_max_latency", status.latencyMax().toMillis());
        values.put("zk_min_latency", status.latencyMin().toMillis());
        values.put("zk_packets_received", status.packetsReceived());
        values.put("zk_packets_sent", status.packetsSent());
        values.put("zk_num_alive_connections", status.connections());
        values.put("zk_outstanding_requests", status.outstandingRequests());
        values.put("zk_znode_count", status.nodes());
        values.put("zk_watch_count", status.watches());
        values.put("zk_ephemerals_count", status.ephemeralNodes());
        values.put("zk_approximate_data_size", status.treeBytes());
        values.put("zk_global_sessions", status.sessions());
        NodeStatus own = node.status();
        if (own.role() == Role.LEADING && !own.peers().isEmpty()) {
            values.put(
                    "zk_synced_followers",
                    own.peers().stream()
                            .filter(peer -> peer.connected() && peer.acknowledged() != null)
                            .count());
        }
        return lines(values, "\t");
    }

    private String configuration() {
        Map<String, Object> values = new LinkedHashMap<>();
        values.put(
                "clientPort",
                server.plainAddress().map(InetSocketAddress::getPort).orElse(-1));
        values.put(
                "secureClientPort",
                server.secureAddress().map(InetSocketAddress::getPort).orElse(-1));
        values.put("maxClientCnxns", settings.connectionsPerAddressMax());
        values.put(
                "minSessionTimeout",
                TimeUnit.NANOSECONDS.toMillis(settings.timing().sessionMin()));
        values.put(
                "maxSessionTimeout",
                TimeUnit.NANOSECONDS.toMillis(settings.timing().sessionMax()));
        values.put("serverId", settings.peer());
        return lines(values, "=");
    }

    private static String environment() {
        return "Environment:\nzookeeper.version=" + VERSION + "\njava.version=" + Runtime.version() + "\n";
    }

    private static String lines(Map<String, Object> values, String separator) {
        StringBuilder text = new StringBuilder();
        values.forEach((name, value) ->
                text.append(name).append(separator).append(value).append('\n'));
        return text.toString();
    }
}
