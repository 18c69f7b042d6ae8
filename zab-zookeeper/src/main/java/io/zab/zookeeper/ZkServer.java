package io.zab.zookeeper;

import io.zab.Mount;
import io.zab.ZabException;
import io.zab.release.Releases;
import io.zab.zookeeper.internal.monitor.Reports;
import io.zab.zookeeper.internal.runtime.ZkMount;
import io.zab.zookeeper.internal.state.State;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeoutException;

/**
 * Serves ZooKeeper's client protocol from a zab node.
 *
 * <pre>{@code
 * ZkServer zk = ZkServer.builder().bind("127.0.0.1", 2181).build();
 * ZabNode node = builder.mount(zk.mount()).payloadBytesAtLeast(zk.payloadBytes()).start();
 * }</pre>
 *
 * <p>Every node of the cluster needs the mount, with or without a port. The node starts and closes the server. A server
 * belongs to one node, so build a new one for each start. All methods may be called by any thread.
 */
public final class ZkServer {
    /**
     * A {@code payloadBytesMax} that fits every request of the default size. With the node's default, one near 1 MiB gets an error. The limit
     * of an existing cluster rises once every voter asks for it.
     */
    public static final int PAYLOAD_BYTES = 2 << 20;

    private final ZkMount server;
    private final int payloadBytes;
    private final long treeBytesMax;
    private final Mount<?, ?, ?> mount;
    private final OptionalLong importSourceZxid;

    ZkServer(ZkMount server, int payloadBytes, long treeBytesMax, OptionalLong importSourceZxid) {
        this.importSourceZxid = importSourceZxid;
        this.server = server;
        this.payloadBytes = payloadBytes;
        this.treeBytesMax = treeBytesMax;
        this.mount = server.mount();
    }

    /** Returns a builder with ZooKeeper's defaults, and without a port. */
    public static ZkServerBuilder builder() {
        Releases.requireOne();
        return new ZkServerBuilder();
    }

    /** Returns the mount to pass to the node's builder. Its id is 257. */
    public Mount<?, ?, ?> mount() {
        return mount;
    }

    /** Returns the value for the node's {@code payloadBytesAtLeast} that fits this server's requests and its import. */
    public int payloadBytes() {
        return payloadBytes;
    }

    /** Returns this node's limit for {@link ZkStatus#treeBytes}. See {@link ZkServerBuilder#treeBytesMax}. */
    public long treeBytesMax() {
        return treeBytesMax;
    }

    /** Returns the source's last zxid in the file of {@link ZkServerBuilder#importTree}, also before the node starts. */
    public OptionalLong importSourceZxid() {
        return importSourceZxid;
    }

    /** Returns the address without TLS, with its actual port. It is empty before the node starts, or if none is bound. */
    public Optional<InetSocketAddress> address() {
        return server.plainAddress();
    }

    /** Returns the address with TLS, like {@link #address}. */
    public Optional<InetSocketAddress> secureAddress() {
        return server.secureAddress();
    }

    /**
     * Returns when the certificate chain of the secure port expires, or empty without one. If the context has several
     * keys, this is the chain that a Java client with default settings gets. The server logs warnings before that time.
     */
    public Optional<Instant> certificateExpiry() {
        return server.certificateExpiry();
    }

    /**
     * Waits until the node has a leader, its mounts are active and its import, if any, has finished. Without an import,
     * it also returns on a node that is {@linkplain io.zab.ClusterAdmin#suspendedReason out of service}.
     *
     * @throws TimeoutException with the reason, if that takes longer
     * @throws ZabException if the import failed. The server then admits no client
     * @throws IllegalStateException if no node has been started with this server
     */
    public void awaitReady(Duration timeout) throws TimeoutException, InterruptedException {
        server.awaitReady(Objects.requireNonNull(timeout, "timeout"));
    }

    /** Returns the current counters. While the server is not running, only those of the replicated state are set. */
    public ZkStatus status() {
        return server.status();
    }

    /** Returns this node's connections, oldest first. */
    public List<ZkConnection> connections() {
        return server.connections();
    }

    /** Returns the names that {@link #report} accepts, without their aliases. */
    public static List<String> reportNames() {
        return Reports.COMMANDS.stream().map(names -> names.getFirst()).toList();
    }

    /**
     * Runs a read-only command of ZooKeeper's admin server, such as {@code monitor} or its alias {@code mntr}. It ignores
     * ACLs and the whitelist of words, and waits up to five seconds for the server's thread. Like the word,
     * {@code ruok} passes without a quorum.
     *
     * @return the members of the command's JSON, or empty for an unknown name. It has {@code error} only after a failure,
     *     and {@code truncated} if its lists exceed 8 MiB or a sixteenth of {@link ZkServerBuilder#clientBytesMax}
     */
    public Optional<Map<String, Object>> report(String name) {
        return Reports.primaryName(name).map(server::report);
    }

    State state() {
        return server.state();
    }
}
