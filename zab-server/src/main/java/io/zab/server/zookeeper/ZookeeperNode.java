package io.zab.server.zookeeper;

import io.zab.StartException;
import io.zab.VoterMismatchException;
import io.zab.ZabException;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.http.internal.http.Periodic;
import io.zab.server.kv.KvStore;
import io.zab.server.node.NodeRuntime;
import io.zab.zookeeper.ZkServer;
import io.zab.zookeeper.ZkServerBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running node that takes the place of one ZooKeeper server. It has no recipes. Thread-safe. */
public final class ZookeeperNode implements AutoCloseable {
    /** The cluster's name, which zoo.cfg lacks. */
    public static final String DEFAULT_CLUSTER = "zookeeper";

    private static final Logger LOG = LoggerFactory.getLogger(ZookeeperNode.class);
    private static final Duration IMPORT_REPORT_INTERVAL = Duration.ofSeconds(30);
    private static final long MEMORY_BUDGET_MIN = 64 << 20;
    /**
     * The budget assumes a largest write in every buffer of every peer. Operators raise jute.maxbuffer far above their
     * writes, so that worst case must not refuse a start or a peer.
     */
    private static final long PAYLOAD_COPIES = 48;

    // A leader's smallest buffers, in payloads. Its own part includes the reserve for two new voters.
    private static final long LEADER_PAYLOADS = 20;
    private static final long PAYLOADS_PER_SERVER = 5;

    private final NodeRuntime runtime;
    private final ZabNode node;
    private final ZkServer server;
    private final CompletableFuture<@Nullable Void> imported = new CompletableFuture<>();
    private final ScheduledExecutorService background = Executors.newScheduledThreadPool(3, task -> {
        return Thread.ofPlatform().daemon().name("zookeeper-files").unstarted(task);
    });

    private ZookeeperNode(NodeRuntime runtime, ZabNode node, ZkServer server) {
        this.runtime = runtime;
        this.node = node;
        this.server = server;
        runtime.closeLast("the file tasks", Duration.ofMillis(20), background::shutdownNow);
    }

    /** Starts a node from the contents of a zoo.cfg and this JVM's system properties, like {@link #start(ZooConfig)}. */
    public static ZookeeperNode start(Properties zooCfg) throws IOException {
        return start(ZooConfig.of(zooCfg, System.getProperties()));
    }

    /** Starts a node without HTTP. It returns once the client ports are open, also without a quorum. */
    public static ZookeeperNode start(ZooConfig config) throws IOException {
        NodeRuntime runtime =
                new NodeRuntime(config.withQuorumTls(config.transport()).build());
        try {
            ZkServer server = config.server().build();
            ZookeeperNode started = start(config, null, builder(config, server), server, runtime);
            config.monitorPorts.open(server, runtime);
            return started;
        } catch (IOException | RuntimeException e) {
            runtime.close();
            throw e;
        }
    }

    /** Returns a builder with the defaults that suit a ZooKeeper server. */
    public static ZabNodeBuilder builder(ZooConfig config, ZkServer server) {
        return sized(
                        ZabNode.builder().cluster(DEFAULT_CLUSTER),
                        server.payloadBytes(),
                        budgetForObservers(config, server.payloadBytes()))
                .timeouts(config.limits.timeouts())
                .syncTimeout(config.limits.syncTimeout());
    }

    /** Returns the memory budget with which a leader admits every observer of zoo.cfg, or 0 if there is none. */
    static long budgetForObservers(ZooConfig config, long payloadBytes) {
        Ensemble ensemble = config.ensemble;
        int servers = ensemble.voters().size() + ensemble.observers();
        return ensemble.observers() == 0 ? 0 : payloadBytes * (LEADER_PAYLOADS + PAYLOADS_PER_SERVER * servers);
    }

    private static ZabNodeBuilder sized(ZabNodeBuilder builder, int payloadBytes, long budgetMin) {
        long largeWrites = PAYLOAD_COPIES * (payloadBytes - ZkServer.PAYLOAD_BYTES);
        return builder.payloadBytesAtLeast(payloadBytes)
                // The tree and the connections may take most of the heap, and a snapshot keeps old nodes alive.
                .memoryBudget(Math.max(
                        budgetMin,
                        largeWrites
                                + Math.max(
                                        MEMORY_BUDGET_MIN, Runtime.getRuntime().maxMemory() / 4)));
    }

    /** Lowers the tree's default limit by what raised limits of the connections and buffers take. 0 means not set. */
    public static void fitTree(ZooConfig config, ZkServerBuilder server, long clientBytes, long budgetBytes) {
        long budget = budgetBytes > 0 ? budgetBytes : budgetForObservers(config, ZkServer.PAYLOAD_BYTES);
        server.treeBytesMax(config.limits.treeBytesMax(Runtime.getRuntime().maxMemory(), clientBytes, budget));
    }

    /** Lowers a raised jute.maxbuffer, with a warning, to what an explicit memory budget holds in any cluster. */
    public static void fitRequests(ZooConfig config, ZkServerBuilder server, long budgetBytes) {
        long fitting = Math.max(Limits.REQUEST_BYTES, (budgetBytes - MEMORY_BUDGET_MIN) / PAYLOAD_COPIES);
        int wanted = config.limits.requestBytes();
        if (wanted > fitting) {
            LOG.warn(
                    "jute.maxbuffer is {}, but the memory budget limits requests to {} bytes. Raise or remove --memory-budget",
                    wanted,
                    fitting);
            server.requestBytesMax((int) fitting);
        }
    }

    /**
     * Starts a node in {@code runtime}, which the caller closes if this method throws.
     *
     * @param tree a file of {@code zookeeper export} that the server imports, or null
     * @param builder comes from {@link #builder(ZooConfig, ZkServer)}, and has the settings that zoo.cfg lacks, such as a listener
     */
    public static ZookeeperNode start(
            ZooConfig config, @Nullable Path tree, ZabNodeBuilder builder, ZkServer server, NodeRuntime runtime)
            throws IOException {
        config.links.check(runtime.linkSecurity());
        OldData oldData = new OldData(config);
        if (oldData.check(tree != null)) {
            LOG.info(
                    "ZooKeeper's data was imported, so this node creates no new cluster. If no node has data, start all with --import");
            builder.joinOnly();
        }
        config.warnings.forEach(warning -> LOG.warn("{}", warning));
        if (tree != null) {
            oldData.checkExport(server.importSourceZxid().orElseThrow());
            oldData.beginImport();
        }
        Ensemble ensemble = config.ensemble;
        builder.id(ensemble.nodeId())
                .peers(ensemble.voters())
                .dataDir(config.nodeDir())
                // It stays empty, but existing snapshots have its section.
                .stateMachine(new KvStore())
                .mount(server.mount());
        ZabNode node = startNode(config, builder, runtime);
        ZookeeperNode started = new ZookeeperNode(runtime, node, server);
        if (config.tls != null) {
            Periodic.repeat(started.background, 1_000, config.tls::reload, LOG, "could not reload the TLS keys");
        }
        PeerHosts hosts = config.links.hosts();
        if (hosts != null) {
            Periodic.repeat(
                    started.background,
                    200,
                    () -> hosts.refresh(node.admin().addresses().values()),
                    LOG,
                    "could not look up a peer");
        }
        if (tree == null) {
            started.imported.complete(null);
        } else {
            started.background.execute(() -> started.awaitImport(oldData));
        }
        return started;
    }

    private static ZabNode startNode(ZooConfig config, ZabNodeBuilder builder, NodeRuntime runtime) {
        Ensemble ensemble = config.ensemble;
        try {
            return runtime.start(
                    ensemble.observer() ? builder.observer() : builder.followPeers(), ensemble.standalone());
        } catch (VoterMismatchException e) {
            if (!ensemble.standalone()) {
                throw e;
            }
            throw new StartException(
                    "The data directory belongs to a cluster with the voters " + e.voters()
                            + ", so this server cannot run standalone. List them as server.N. To shrink to this server,"
                            + " set standaloneEnabled=false and remove one server.N at a time, or use `zab members --remove`",
                    e);
        } catch (StartException e) {
            throw config.links.explain(e);
        }
    }

    private void awaitImport(OldData oldData) {
        try {
            while (!isReady()) {
                // The import waits for as long as the cluster has no quorum.
            }
            oldData.markImported();
            imported.complete(null);
        } catch (InterruptedException _) {
            imported.completeExceptionally(
                    new ZabException("The node stopped during the import. Start it with --import again"));
        } catch (IOException e) {
            imported.completeExceptionally(new ZabException(
                    "The import has finished, but cannot be recorded: " + e
                            + ". Make dataDir writable, and start with --import again",
                    e));
        } catch (RuntimeException | Error e) {
            imported.completeExceptionally(e);
        }
    }

    private boolean isReady() throws InterruptedException {
        try {
            server.awaitReady(IMPORT_REPORT_INTERVAL);
            return true;
        } catch (TimeoutException e) {
            LOG.warn("waiting for the import: {}", e.getMessage());
            return false;
        }
    }

    public ZabNode node() {
        return node;
    }

    public ZkServer server() {
        return server;
    }

    /** Returns the end of the import, which has passed if there is none. A failure has a message for the user. */
    public CompletableFuture<@Nullable Void> imported() {
        return imported;
    }

    /** Closes the node, and returns once its ports and its directory are free. */
    @Override
    public void close() {
        node.close();
        runtime.close();
    }
}
