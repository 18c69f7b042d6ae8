package io.zab;

import io.zab.runtime.MemoryBudget;
import io.zab.runtime.MountSpec;
import io.zab.runtime.NodeConfig;
import io.zab.runtime.NodeStarter;
import io.zab.transport.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Configures and starts a {@link ZabNode}. Not thread-safe.
 *
 * <p>Setters throw {@link NullPointerException} for a null argument. {@link #start()} validates everything else and
 * reports all errors together, before it uses the disk or network. Settings that conflict with the cluster's stored
 * history are detected when the data directory is opened.
 */
public final class ZabNodeBuilder {
    private static final Pattern CLUSTER = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    // A payload is sent as one frame and must not block a link for longer than a timeout.
    private static final int PAYLOAD_BYTES_LIMIT = 16 << 20;
    private static final int MOUNT_PAYLOAD_BYTES_MIN = 128;
    private static final int OUTSTANDING_LIMIT = 1 << 20;
    private static final long SEGMENT_BYTES_MIN = 64 << 10;
    private static final long SEGMENT_BYTES_LIMIT = 1L << 30;

    private String cluster = "default";
    private @Nullable Integer id;
    private @Nullable String peers;
    private @Nullable List<PeerAddress> peerAddresses;
    private @Nullable Path directory;
    private @Nullable Storage storage;
    private @Nullable Transport transport;
    private @Nullable StateMachine stateMachine;
    /** The state machine of the most recently started node. */
    private @Nullable StateMachine started;

    private final List<Mount<?, ?, ?>> mounts = new ArrayList<>();
    private int priority;
    private Timeouts timeouts = Timeouts.defaults();
    private Duration proposeTimeout = Duration.ofSeconds(10);
    private int payloadBytesMax = 1 << 20;
    private boolean outstandingMaxSet;
    private int outstandingRequestsMax;
    private long outstandingBytesMax;
    private @Nullable Long memoryBudget;
    private boolean waitForRoom;
    private long snapshotTransactions = 100_000;
    private long snapshotLogBytes = 256L << 20;
    private long segmentBytes = 64L << 20;
    private long diskReserveBytes = 64L << 20;
    private @Nullable Executor callbackExecutor;
    private NodeListener listener = new NodeListener() {};

    ZabNodeBuilder() {}

    /**
     * Sets the cluster name, which must be the same on every node. The default is {@code default}.
     *
     * @param name 1 to 64 letters, digits, dots, dashes or underscores
     * @return this builder
     */
    public ZabNodeBuilder cluster(String name) {
        this.cluster = Objects.requireNonNull(name, "name");
        return this;
    }

    /**
     * Sets this node's id. Required.
     *
     * @param id one of the ids in {@link #peers(String)}, from 1 to {@value PeerId#MAX}
     * @return this builder
     */
    public ZabNodeBuilder id(int id) {
        this.id = id;
        return this;
    }

    /**
     * Sets the members of the cluster, including this node. Required.
     *
     * <p>The ids must be the same on every node and cannot change after the cluster is bootstrapped. Hosts and ports
     * may change. A cluster of two nodes tolerates no failure, so each of them logs a warning when it starts.
     *
     * <p>Commas, semicolons, spaces or line breaks separate the entries, and {@code id@host:port} is also accepted.
     * Quotes, brackets around the list, a trailing separator and invisible characters such as a byte order mark are
     * ignored.
     *
     * @param peers a list such as {@code 1=host:port,2=host:port,3=host:port}, with IPv6 addresses in brackets
     * @return this builder
     */
    public ZabNodeBuilder peers(String peers) {
        this.peers = Objects.requireNonNull(peers, "peers");
        this.peerAddresses = null;
        return this;
    }

    /**
     * Sets the members of the cluster, as an alternative to {@link #peers(String)}. The later call wins.
     *
     * @param peers the addresses of all nodes, including this one, in any order; the collection is copied
     * @return this builder
     */
    public ZabNodeBuilder peers(Collection<PeerAddress> peers) {
        this.peerAddresses = List.copyOf(Objects.requireNonNull(peers, "peers"));
        return this;
    }

    /**
     * Sets the data directory. Required unless {@link #storage} is set.
     *
     * @param directory a directory on a local disk that only this node uses; created if it does not exist
     * @return this builder
     */
    public ZabNodeBuilder dataDir(Path directory) {
        this.directory = Objects.requireNonNull(directory, "directory");
        return this;
    }

    /**
     * Sets the storage, as an alternative to {@link #dataDir}.
     *
     * @param storage where the node keeps its data, such as {@link Storage#inMemory()} in a test
     * @return this builder
     */
    public ZabNodeBuilder storage(Storage storage) {
        this.storage = Objects.requireNonNull(storage, "storage");
        return this;
    }

    /**
     * Sets the network transport. Required.
     *
     * @param transport the transport; several nodes may share one, and the caller must close it
     * @return this builder
     */
    public ZabNodeBuilder transport(Transport transport) {
        this.transport = Objects.requireNonNull(transport, "transport");
        return this;
    }

    /**
     * Sets the application's state machine. Required unless the node has a {@link #mount}.
     *
     * @param stateMachine a new, empty instance for each start; the node restores the latest snapshot into it, if there
     *     is one, and applies every later transaction
     * @return this builder
     */
    public ZabNodeBuilder stateMachine(StateMachine stateMachine) {
        this.stateMachine = Objects.requireNonNull(stateMachine, "stateMachine");
        return this;
    }

    /**
     * Adds a typed state machine, or a library's mount. Call it once for each mount.
     *
     * <p>All mounts share the node's log and snapshot with {@link #stateMachine}. A mount serves one node, so a restart
     * needs a new builder and new mounts.
     *
     * @param mount a mount that no node has used yet
     * @return this builder
     */
    public ZabNodeBuilder mount(Mount<?, ?, ?> mount) {
        mounts.add(Objects.requireNonNull(mount, "mount"));
        return this;
    }

    /**
     * Sets this node's election priority. The default is 0.
     *
     * <p>Among candidates with equally recent logs, the highest priority wins, and then the highest id. A more recent
     * log always wins regardless of priority.
     *
     * @param priority any value
     * @return this builder
     */
    public ZabNodeBuilder priority(int priority) {
        this.priority = priority;
        return this;
    }

    /**
     * Sets the failure-detection timeouts. The default is {@link Timeouts#defaults()}.
     *
     * @param timeouts the timeouts, which should be the same on every node
     * @return this builder
     */
    public ZabNodeBuilder timeouts(Timeouts timeouts) {
        this.timeouts = Objects.requireNonNull(timeouts, "timeouts");
        return this;
    }

    /**
     * Sets the deadline for proposals and reads that do not specify one. The default is 10 seconds.
     *
     * @param timeout a positive duration; one longer than 100 years never expires
     * @return this builder
     */
    public ZabNodeBuilder proposeTimeout(Duration timeout) {
        this.proposeTimeout = Objects.requireNonNull(timeout, "timeout");
        return this;
    }

    /**
     * Sets the maximum payload size. The default is 1 MiB.
     *
     * <p>It must be the same on every node and cannot change after the cluster is bootstrapped.
     *
     * @param bytes from 1 byte to 16 MiB
     * @return this builder
     */
    public ZabNodeBuilder payloadBytesMax(int bytes) {
        this.payloadBytesMax = bytes;
        return this;
    }

    /**
     * Sets the most heap that this node uses for requests and log records. The default is half of the JVM's maximum
     * heap, so set it if several nodes share a JVM or the application needs more than the other half.
     *
     * <p>The node shrinks its buffers and the default {@link #outstandingMax} until their worst case fits. It never
     * grows them beyond their full size. The budget does not cover state machines, their results or their snapshots.
     * Nodes of one cluster may have different budgets.
     *
     * @param bytes the budget. Its minimum depends on {@link #payloadBytesMax} and the number of peers, and
     *     {@link #start()} reports it if the budget is too small
     * @return this builder
     */
    public ZabNodeBuilder memoryBudget(long bytes) {
        this.memoryBudget = bytes;
        return this;
    }

    /**
     * Limits this node's outstanding requests, to provide backpressure. The defaults are 16,384 requests and 64 MiB, or
     * less if the {@link #memoryBudget} is small.
     *
     * <p>Limits set here are never reduced. If {@code memoryBudget} is set too, they must fit into it. Otherwise they
     * replace the default limits, and the other buffers keep their sizes.
     *
     * <p>A request over the limit fails with {@link OverloadedException}, unless {@link #waitForRoom} is set. Local
     * reads ({@code readLocal} and {@code readAtLeast}) are counted separately, against a limit of the same size.
     *
     * @param requests the maximum number of proposals and linearizable reads together, from 1 to 1,048,576
     * @param bytes the maximum total size of their payloads; at least {@link #payloadBytesMax}
     * @return this builder
     */
    public ZabNodeBuilder outstandingMax(int requests, long bytes) {
        this.outstandingMaxSet = true;
        this.outstandingRequestsMax = requests;
        this.outstandingBytesMax = bytes;
        return this;
    }

    /**
     * Makes proposals and reads block when {@link #outstandingMax} is reached, instead of failing immediately. The
     * default is false.
     *
     * <p>A call blocks at most until its deadline, and its future then fails with {@link OverloadedException}. Calls
     * from this node's callbacks or state machine never block, because those threads free the capacity.
     *
     * <p>Do not enable this if several nodes share a single-threaded callback executor, or if other tasks on that
     * executor propose. A blocked call would then wait for work that needs its own thread.
     *
     * @param wait whether to block
     * @return this builder
     */
    public ZabNodeBuilder waitForRoom(boolean wait) {
        this.waitForRoom = wait;
        return this;
    }

    /**
     * Sets how often the node takes a snapshot. The defaults are 100,000 transactions and 256 MiB; whichever is reached
     * first triggers it.
     *
     * <p>So that an idle cluster also takes snapshots, each new epoch and each node start counts as one hundredth of
     * {@code transactions}, but at most 1,000.
     *
     * @param transactions the number of transactions between snapshots; at least 1
     * @param logBytes the number of log bytes between snapshots; at least 1
     * @return this builder
     */
    public ZabNodeBuilder snapshotEvery(long transactions, long logBytes) {
        this.snapshotTransactions = transactions;
        this.snapshotLogBytes = logBytes;
        return this;
    }

    /**
     * Sets the size at which the node starts a new log file. The default is 64 MiB.
     *
     * @param bytes from 64 KiB to 1 GiB
     * @return this builder
     */
    public ZabNodeBuilder segmentBytes(long bytes) {
        this.segmentBytes = bytes;
        return this;
    }

    /**
     * Sets the free disk space below which the node rejects proposals. The default is 64 MiB.
     *
     * <p>Below the reserve, proposals on this node fail with {@link StorageLowException}, and a leader transfers its
     * leadership. The node still serves reads and stores other nodes' proposals. It stops if the disk fills up.
     *
     * @param bytes the reserve, or 0 to disable it
     * @return this builder
     */
    public ZabNodeBuilder diskReserve(long bytes) {
        this.diskReserveBytes = bytes;
        return this;
    }

    /**
     * Sets the executor that completes futures and calls the listener. By default the node uses a thread of its own.
     *
     * <p>The node runs one task at a time, however many threads the executor has; see {@link ZabNode} for how this
     * affects dependent stages. The caller shuts the executor down. It must meet two requirements:
     *
     * <ul>
     *   <li>It must not run tasks on the submitting thread. That is one of the node's threads, so application code
     *       could delay heartbeats.
     *   <li>It must run every task that it accepts. If it silently drops one, as
     *       {@link java.util.concurrent.ThreadPoolExecutor.DiscardPolicy} and
     *       {@link java.util.concurrent.ExecutorService#shutdownNow} do, no more futures complete until the node is
     *       closed. Closing runs any task that the executor has not started within half a second on a thread of the
     *       node.
     * </ul>
     *
     * <p>If the executor throws, for example {@link java.util.concurrent.RejectedExecutionException}, the node logs it
     * and runs the task on a thread of its own. The executor may therefore be shut down before the node.
     *
     * @param executor the executor
     * @return this builder
     */
    public ZabNodeBuilder callbackExecutor(Executor executor) {
        this.callbackExecutor = Objects.requireNonNull(executor, "executor");
        return this;
    }

    /**
     * Sets the listener for this node's events. By default there is none.
     *
     * @param listener the listener
     * @return this builder
     */
    public ZabNodeBuilder listener(NodeListener listener) {
        this.listener = Objects.requireNonNull(listener, "listener");
        return this;
    }

    /**
     * Opens the data directory, starts the node's threads and begins connecting to the other nodes. It does not wait
     * for them; use {@link ZabNode#awaitReady} for that.
     *
     * <p>This method first reads and verifies the log and snapshot, which takes a while if they are large. The listener
     * and state machine may be called before it returns. If they need the node, pass it to them through a future.
     *
     * <p>If the directory is corrupt or was marked as rolled back, the node moves its files to a
     * {@linkplain NodeStatus#quarantine quarantine folder}, logs a warning, and fetches the state from the other nodes.
     *
     * @return the running node
     * @throws StartException if the configuration is invalid or the transport cannot listen
     * @throws DataDirectoryException if the data directory cannot be used
     */
    public ZabNode start() {
        List<String> problems = new ArrayList<>();
        SortedMap<PeerId, PeerAddress> addresses = checkPeers(problems);
        checkParts(problems);
        int before = problems.size();
        checkNumbers(problems);
        MemoryBudget.Outstanding explicit =
                outstandingMaxSet ? new MemoryBudget.Outstanding(outstandingRequestsMax, outstandingBytesMax) : null;
        int peerCount = Math.max(1, addresses.size());
        MemoryBudget memory = memoryBudget == null
                ? MemoryBudget.fit(Runtime.getRuntime().maxMemory() / 2, payloadBytesMax, peerCount, null)
                : MemoryBudget.fit(memoryBudget, payloadBytesMax, peerCount, explicit);
        if (memoryBudget != null && problems.size() == before) {
            memory.check(problems);
        }
        Integer self = id;
        Transport network = transport;
        StateMachine application = stateMachine;
        if (application != null && application == started) {
            problems.add("stateMachine(...) was already used by an earlier node, so the log would be applied to it"
                    + " a second time: give each node a new one");
        }
        Storage data = storage != null || directory == null ? storage : Storage.directory(directory);
        if (!problems.isEmpty() || self == null || network == null || data == null) {
            throw startException(problems);
        }
        MemoryBudget.Outstanding outstanding = explicit != null ? explicit : memory.outstanding();
        List<MountSpec> specs = new ArrayList<>();
        for (Mount<?, ?, ?> mount : mounts) {
            specs.add(new MountSpec(
                    mount.id(),
                    mount.name(),
                    mount.version(),
                    mount.codec(),
                    mount.machine(),
                    mount.listener(),
                    mount::attach));
        }
        ZabNode node = NodeStarter.start(new NodeConfig(
                cluster,
                PeerId.of(self),
                addresses,
                data.disk(),
                network,
                application,
                priority,
                timeouts,
                proposeTimeout,
                payloadBytesMax,
                outstanding.requests(),
                outstanding.bytes(),
                memory,
                waitForRoom,
                snapshotTransactions,
                snapshotLogBytes,
                segmentBytes,
                diskReserveBytes,
                callbackExecutor,
                listener,
                specs));
        started = application;
        return node;
    }

    private SortedMap<PeerId, PeerAddress> checkPeers(List<String> problems) {
        if (!CLUSTER.matcher(cluster).matches()) {
            problems.add("cluster(\"" + cluster
                    + "\") is not a valid name: use 1 to 64 letters, digits, dots, dashes or underscores");
        }
        SortedMap<PeerId, PeerAddress> addresses = new TreeMap<>();
        int before = problems.size();
        if (peerAddresses != null) {
            addresses = PeerList.check(peerAddresses, problems);
        } else if (peers == null) {
            problems.add("peers(...) is missing: list all peers, including this one, as"
                    + " 1=host:port,2=host:port,3=host:port");
        } else {
            addresses = PeerList.parse(peers, problems);
        }
        if (id == null) {
            problems.add("id(...) is missing: give this peer one of the ids in peers(...)");
        } else if (id < 1 || id > PeerId.MAX) {
            problems.add("id(" + id + ") is outside 1.." + PeerId.MAX);
        } else if (problems.size() == before && !addresses.containsKey(PeerId.of(id))) {
            // Check this only if the list was valid, to avoid reporting a follow-on error.
            problems.add("id(" + id + ") is not in peers(...), which lists " + addresses.keySet() + ". Add " + id
                    + " to peers(...) on every peer, or set id(...) to one of them");
        }
        return addresses;
    }

    private void checkParts(List<String> problems) {
        if (directory == null && storage == null) {
            problems.add("dataDir(...) is missing: give this node its own directory on a local disk");
        } else if (directory != null && storage != null) {
            problems.add("dataDir(" + directory + ") and storage(...) are both set: use only one of them");
        }
        if (transport == null) {
            problems.add("transport(...) is missing: use NettyTransport.plaintext(), for example, or an"
                    + " InMemoryNetwork transport in a test");
        }
        if (stateMachine == null && mounts.isEmpty()) {
            problems.add("stateMachine(...) is missing: give the node a state machine, or at least one mount(...)");
        }
        Set<Integer> ids = new HashSet<>();
        for (Mount<?, ?, ?> mount : mounts) {
            if (!ids.add(mount.id())) {
                problems.add(mount + " has the same id as another mount: give each mount its own id");
            } else if (mount.isAttached()) {
                problems.add(mount + " belongs to an earlier node and has its state: create a new one for each start");
            }
        }
        if (!mounts.isEmpty() && payloadBytesMax < MOUNT_PAYLOAD_BYTES_MIN) {
            problems.add("payloadBytesMax is " + payloadBytesMax + "; a node with mounts needs at least "
                    + MOUNT_PAYLOAD_BYTES_MIN);
        }
    }

    private void checkNumbers(List<String> problems) {
        timeouts.problems().forEach(problem -> problems.add("timeouts(...): " + problem));
        if (proposeTimeout.isNegative() || proposeTimeout.isZero()) {
            problems.add("proposeTimeout(" + proposeTimeout + ") must be positive");
        }
        check(problems, "payloadBytesMax", payloadBytesMax, 1, PAYLOAD_BYTES_LIMIT);
        if (outstandingMaxSet) {
            check(problems, "outstandingMax: requests", outstandingRequestsMax, 1, OUTSTANDING_LIMIT);
            if (outstandingBytesMax < payloadBytesMax) {
                problems.add(
                        "outstandingMax: bytes is " + outstandingBytesMax + "; it must be at least payloadBytesMax, "
                                + payloadBytesMax + ", or the largest payload could never be proposed");
            }
        }
        check(problems, "snapshotEvery: transactions", snapshotTransactions, 1, Long.MAX_VALUE);
        check(problems, "snapshotEvery: logBytes", snapshotLogBytes, 1, Long.MAX_VALUE);
        check(problems, "segmentBytes", segmentBytes, SEGMENT_BYTES_MIN, SEGMENT_BYTES_LIMIT);
        check(problems, "diskReserve", diskReserveBytes, 0, Long.MAX_VALUE / 2);
    }

    private static void check(List<String> problems, String name, long value, long min, long max) {
        if (value < min) {
            problems.add(name + " is " + value + "; it must be at least " + min);
        } else if (value > max) {
            problems.add(name + " is " + value + "; it must be at most " + max);
        }
    }

    private StartException startException(List<String> problems) {
        String prefix = "Cannot start peer " + (id == null ? "?" : id) + " of cluster \"" + cluster + "\": ";
        return new StartException(
                problems.size() == 1
                        ? prefix + problems.get(0)
                        : prefix + problems.size() + " errors\n- " + String.join("\n- ", problems));
    }
}
