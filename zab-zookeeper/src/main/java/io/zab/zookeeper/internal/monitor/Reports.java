package io.zab.zookeeper.internal.monitor;

import io.zab.MountHost;
import io.zab.NodeStatus;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.ZabNode;
import io.zab.zookeeper.ZkStatus;
import io.zab.zookeeper.internal.connection.Frontend;
import io.zab.zookeeper.internal.connection.Inspection;
import io.zab.zookeeper.internal.connection.ServerSettings;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the reports of ZooKeeper's admin server. The four-letter words and the Prometheus port format the same values. */
public final class Reports {
    /** The names of each command. The first is the primary one. */
    public static final List<List<String>> COMMANDS = Stream.of(
                    "configuration conf config",
                    "connections cons",
                    "dirs",
                    "dump",
                    "environment env envi",
                    "is_read_only isro",
                    "leader lead",
                    "monitor mntr",
                    "ruok",
                    "server_stats srvr",
                    "stats stat",
                    "voting_view",
                    "watch_summary wchs",
                    "watches wchc",
                    "watches_by_path wchp",
                    "zabstate")
            .map(names -> List.of(names.split(" ", -1)))
            .toList();

    public static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests";

    /** Clients choose features by this number, so it names the protocol and not zab's release. */
    private static final String VERSION = "3.10.0-zab, built on 2026-01-01 00:00 UTC";

    private static final Set<String> WITHOUT_QUORUM = Set.of("ruok", "environment", "monitor", "zabstate");
    /** The commands that readiness probes use. */
    private static final Set<String> READINESS = Set.of("server_stats", "stats", "is_read_only");

    private final MountHost host;
    private final ZabNode node;
    private final ServerSettings settings;
    private final Map<String, Object> reportedSettings;
    private final Function<Boolean, Optional<InetSocketAddress>> address;
    private final Metrics metrics;
    private final @Nullable DirectorySizes sizes;

    /** Starts measuring. {@code address} returns the client port with TLS for true, and the other for false. */
    public Reports(
            MountHost host,
            ServerSettings settings,
            Map<String, Object> reportedSettings,
            Function<Boolean, Optional<InetSocketAddress>> address) {
        this.host = host;
        this.node = host.node();
        this.settings = settings;
        this.reportedSettings = reportedSettings;
        this.address = address;
        this.metrics = new Metrics(node, !"false".equals(reportedSettings.get("standaloneEnabled")));
        Object directory = reportedSettings.get("dataDir");
        this.sizes = directory == null ? null : new DirectorySizes(directory.toString());
        node.addMetricsListener(metrics);
    }

    public static Optional<String> primaryName(String name) {
        return COMMANDS.stream()
                .filter(names -> names.contains(name))
                .map(names -> names.getFirst())
                .findFirst();
    }

    public void onLeading() {
        metrics.onLeading();
    }

    /** Runs the command with this primary name, on the server's thread. */
    public Map<String, Object> run(String command, Frontend frontend) {
        ZkStatus status = frontend.status();
        Inspection server = new Inspection(frontend);
        Map<String, Object> values = new LinkedHashMap<>();
        String problem = READINESS.contains(command) ? host.peerListProblem() : null;
        boolean serving = status.serving() && problem == null;
        if (problem != null) {
            values.put("reason", problem);
        } else if (!serving && command.equals("server_stats")) {
            values.put(
                    "reason",
                    Objects.requireNonNullElse(
                            node.status().notReadyReason(),
                            "an import has not finished, or the voters have not activated the tree yet. See the log"));
        }
        if (serving || WITHOUT_QUORUM.contains(command)) {
            add(command, values, status, server);
        }
        if (server.isTruncated()) {
            values.put("truncated", true);
        }
        values.put("command", command);
        // Liveness probes use ruok, and restarting a node without a quorum does not help.
        if (!serving && (command.equals("monitor") || !WITHOUT_QUORUM.contains(command))) {
            values.remove("server_state");
            values.put("error", NOT_SERVING);
        }
        return values;
    }

    private void add(String command, Map<String, Object> values, ZkStatus status, Inspection server) {
        switch (command) {
            case "ruok" -> {}
            case "configuration" ->
                configuration()
                        .forEach((key, value) ->
                                values.put(key.replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT), value));
            case "connections" -> addConnections(values, server, true);
            case "dirs" -> addSizes(values, "datadir_size", "logdir_size");
            case "dump" -> {
                values.put("session_id_to_ephemeral_paths", server.ephemerals());
                values.put("session_id_to_timeout", server.sessionTimeouts());
            }
            case "environment" -> addEnvironment(values);
            case "is_read_only" -> values.put("read_only", false);
            case "leader" -> addLeader(values);
            case "monitor" -> {
                values.put("version", VERSION);
                metrics.addAll(values, status, server);
            }
            case "server_stats" -> addSummary(values, status);
            case "stats" -> {
                addSummary(values, status);
                addConnections(values, server, false);
            }
            case "voting_view" -> {
                Map<Integer, Object> view = new TreeMap<>();
                voters().forEach((id, at) ->
                        view.put(id, Map.of("server_addresses", List.of(at), "learner_type", "participant")));
                values.put("current_config", view);
            }
            case "watch_summary" -> {
                values.put("num_connections", server.watchingConnections());
                values.put("num_paths", status.watchedPaths());
                values.put("num_total_watches", status.watches());
            }
            case "watches" -> values.put("session_id_to_watched_paths", server.watchesBySession());
            case "watches_by_path" -> values.put("path_to_session_ids", server.watchesByPath());
            case "zabstate" -> {
                NodeStatus own = node.status();
                values.put("myid", settings.peer());
                values.put("is_leader", own.role() == Role.LEADING);
                values.put("voting", own.voter());
                values.put("last_zxid", "0x" + Long.toHexString(status.zxid()));
                values.put("zab_epoch", own.epoch());
                values.put("zabstate", metrics.phase());
            }
            default -> throw new IllegalArgumentException("unknown command " + command);
        }
    }

    /** Returns the settings under the names that zoo.cfg uses. */
    Map<String, Object> configuration() {
        Map<String, Object> values = new LinkedHashMap<>();
        values.put(
                "clientPort",
                address.apply(false).map(InetSocketAddress::getPort).orElse(-1));
        values.put(
                "secureClientPort",
                address.apply(true).map(InetSocketAddress::getPort).orElse(-1));
        values.put("maxClientCnxns", settings.connectionsPerAddressMax());
        values.put(
                "minSessionTimeout",
                TimeUnit.NANOSECONDS.toMillis(settings.timing().sessionMin()));
        values.put(
                "maxSessionTimeout",
                TimeUnit.NANOSECONDS.toMillis(settings.timing().sessionMax()));
        values.put("serverId", settings.peer());
        values.putAll(reportedSettings);
        addSizes(values, "dataDirSize", "dataLogSize");
        PeerAddress own = node.admin().addresses().get(node.status().id());
        if (own != null && !isStandalone()) {
            values.put("quorumPort", own.port());
        }
        return values;
    }

    boolean isStandalone() {
        return metrics.mode().equals("standalone");
    }

    /** Returns the host and port of each voter. */
    Map<Integer, String> voters() {
        Set<PeerId> ids = node.admin().members().voters();
        Map<Integer, String> voters = new TreeMap<>();
        node.admin().addresses().forEach((id, at) -> {
            if (ids.contains(id)) {
                voters.put(id.value(), (at.host().contains(":") ? "[" + at.host() + "]" : at.host()) + ":" + at.port());
            }
        });
        return voters;
    }

    private void addSizes(Map<String, Object> values, String snapshots, String log) {
        if (sizes != null) {
            DirectorySizes.Sizes now = sizes.get();
            values.put(snapshots, now.snapshots());
            values.put(log, now.log());
        }
    }

    private void addLeader(Map<String, Object> values) {
        NodeStatus status = node.status();
        PeerId leader = status.leader();
        PeerAddress at = leader == null ? null : node.admin().addresses().get(leader);
        values.put("is_leader", status.role() == Role.LEADING);
        values.put("leader_id", leader == null ? -1 : leader.value());
        values.put("leader_ip", at == null ? "" : at.host());
    }

    private void addSummary(Map<String, Object> values, ZkStatus status) {
        Map<String, Object> stats = new LinkedHashMap<>();
        metrics.addRequests(stats, status);
        stats.put("num_alive_client_connections", status.connections());
        stats.put("last_processed_zxid", status.zxid());
        addSizes(stats, "data_dir_size", "log_dir_size");
        values.put("version", VERSION);
        values.put("read_only", false);
        values.put("server_stats", stats);
        values.put("node_count", status.nodes());
    }

    private static void addConnections(Map<String, Object> values, Inspection server, boolean withSessions) {
        values.put("connections", server.connections(false, withSessions));
        values.put("secure_connections", server.connections(true, withSessions));
    }

    private static void addEnvironment(Map<String, Object> values) {
        values.put("zookeeper.version", VERSION);
        for (String key : List.of(
                "java.version",
                "java.vendor",
                "java.home",
                "java.io.tmpdir",
                "os.name",
                "os.arch",
                "os.version",
                "user.name",
                "user.home",
                "user.dir")) {
            values.put(key, System.getProperty(key, "<NA>"));
        }
    }
}
