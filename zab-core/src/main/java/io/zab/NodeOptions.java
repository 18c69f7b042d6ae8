package io.zab;

import io.zab.runtime.NodeConfig;
import io.zab.runtime.admission.MemoryBudget;
import io.zab.runtime.mount.MountSpec;
import io.zab.runtime.resize.EditPolicy;
import io.zab.transport.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The values of a {@link ZabNodeBuilder}, with their defaults and their validation. */
final class NodeOptions {
    private static final Pattern CLUSTER = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    private static final Pattern CLUSTER_ID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    static final int PAYLOAD_BYTES_DEFAULT = 1 << 20;
    private static final int PAYLOAD_BYTES_LIMIT = NodeConfig.Payload.BYTES_MAX;
    private static final int MOUNT_PAYLOAD_BYTES_MIN = 128;
    private static final int OUTSTANDING_LIMIT = 1 << 20;
    private static final long SEGMENT_BYTES_MIN = 64 << 10;
    private static final long SEGMENT_BYTES_LIMIT = 1L << 30;

    String cluster = "default";

    @Nullable
    Integer id;

    @Nullable
    String peers;

    @Nullable
    List<PeerAddress> peerAddresses;

    boolean dynamicMembership;
    boolean fixedVoters;
    boolean followPeers;
    boolean observer;
    boolean joinOnly;
    Supplier<@Nullable String> joinOnlyReason = () -> null;

    @Nullable
    Boolean holdUpgrades;

    boolean transferOnPoorLinks = true;

    boolean waitForSlowNodes = true;

    @Nullable
    String clusterId;

    @Nullable
    Duration bootstrapWait;

    @Nullable
    Path directory;

    @Nullable
    Path scratchDirectory;

    @Nullable
    Storage storage;

    @Nullable
    Transport transport;

    @Nullable
    StateMachine stateMachine;
    /** The state machine of the most recently started node. */
    @Nullable
    StateMachine started;

    final List<Mount<?, ?, ?>> mounts = new ArrayList<>();
    int priority;
    Timeouts timeouts = Timeouts.defaults();
    Duration proposeTimeout = Duration.ofSeconds(10);
    Duration syncTimeout = Duration.ZERO;
    int payloadBytesMax = PAYLOAD_BYTES_DEFAULT;
    boolean payloadBytesMaxSet;
    int payloadBytesPreferred;
    boolean outstandingMaxSet;
    int outstandingRequestsMax;
    long outstandingBytesMax;

    @Nullable
    Long memoryBudget;

    boolean waitForRoom;
    boolean rejectEarly;
    /** So many commands of 300 ms still fit into a default lease. */
    int pacingWindow = 8;

    long snapshotTransactions = 100_000;

    @Nullable
    Long snapshotLogBytes;

    @Nullable
    Long segmentBytes;

    long diskReserveBytes = 64L << 20;
    boolean checkpoints = true;

    @Nullable
    Executor callbackExecutor;

    @Nullable
    NodeListener listener;

    /** Whether no node has started with {@link #listener} yet. */
    boolean listenerIsUnused;

    final List<NodeListener> addedListeners = new ArrayList<>();
    UnaryOperator<String> settingNames = UnaryOperator.identity();

    /**
     * Validates the values and returns them as a node's settings.
     *
     * @throws StartException if any are invalid; the message lists all errors
     */
    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    NodeConfig toConfig() {
        List<String> problems = new ArrayList<>();
        SortedMap<PeerId, PeerAddress> addresses = checkPeers(problems);
        checkParts(problems);
        checkIdentity(problems);
        int before = problems.size();
        checkNumbers(problems);
        MemoryBudget.Outstanding explicit =
                outstandingMaxSet ? new MemoryBudget.Outstanding(outstandingRequestsMax, outstandingBytesMax) : null;
        long budget = memoryBudget == null ? Runtime.getRuntime().maxMemory() / 2 : memoryBudget;
        MemoryBudget.Outstanding fixed = memoryBudget == null ? null : explicit;
        boolean preferred = !fixedVoters
                && transport != null
                && transport.levelMax() > 1
                && (memoryBudget == null
                        || MemoryBudget.fitDynamic(budget, payloadBytesMax, addresses.size(), fixed)
                                .fits());
        boolean dynamic = dynamicMembership || followPeers || preferred;
        int level = dynamic || observer ? 2 : 1;
        EditPolicy edits = followPeers
                ? EditPolicy.FOLLOW
                : preferred && !dynamicMembership ? EditPolicy.REPORT : EditPolicy.IGNORE;
        // An observer never leads, but it follows even a single voter.
        MemoryBudget memory = dynamic && !observer
                ? MemoryBudget.fitDynamic(budget, payloadBytesMax, addresses.size(), fixed)
                : MemoryBudget.fit(budget, payloadBytesMax, Math.max(observer ? 2 : 1, addresses.size()), fixed);
        if (preferred && !dynamicMembership && !followPeers && !observer && explicit == null) {
            memory = MemoryBudget.fitPreferred(budget, payloadBytesMax, addresses.size());
        }
        if (memoryBudget != null && problems.size() == before) {
            memory.check(problems);
        }
        Transport network = transport;
        StateMachine application = stateMachine;
        if (application != null && application == started) {
            problems.add("stateMachine(...) was already used by an earlier node, so the log would be applied to it"
                    + " a second time: give each node a new one");
        }
        Storage data = chooseStorage();
        if (!problems.isEmpty() || network == null || data == null) {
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
                    mount.hasListener(),
                    mount::attach));
        }
        return new NodeConfig(
                cluster,
                id == null ? NodeConfig.drawObserverId(addresses.keySet()) : PeerId.of(id),
                addresses,
                data.disk(),
                network,
                application,
                priority,
                timeouts,
                syncTimeout,
                proposeTimeout,
                payloadBytesMaxSet
                        ? NodeConfig.Payload.exactly(payloadBytesMax)
                        : new NodeConfig.Payload(payloadBytesMax, payloadBytesPreferred, PAYLOAD_BYTES_LIMIT),
                memory,
                new NodeConfig.Admission(
                        outstanding.requests(), outstanding.bytes(), waitForRoom, rejectEarly, pacingWindow),
                new NodeConfig.Snapshots(
                        snapshotTransactions, snapshotLogBytes(), snapshotLogBytes != null, checkpoints),
                segmentBytes(),
                diskReserveBytes,
                callbackExecutor,
                allListeners(),
                specs,
                level,
                id == null,
                holdUpgrades,
                transferOnPoorLinks,
                waitForSlowNodes,
                new NodeConfig.Identity(
                        joinOnly,
                        clusterId == null ? null : UUID.fromString(clusterId.strip()),
                        bootstrapWait == null ? network.reconnectTime() : bootstrapWait,
                        observer ? EditPolicy.IGNORE : edits,
                        joinOnlyReason));
    }

    private NodeListener allListeners() {
        List<NodeListener> all = new ArrayList<>(addedListeners);
        if (listener != null) {
            all.add(0, listener);
        }
        return new NodeListeners(all);
    }

    private boolean isStateless() {
        return observer && scratchDirectory != null && directory == null && storage == null;
    }

    private @Nullable Storage chooseStorage() {
        if (isStateless()) {
            return Storage.scratch(Objects.requireNonNull(scratchDirectory));
        }
        return directory == null ? storage : Storage.directory(directory);
    }

    /** A stateless observer keeps a shorter log, because scratch space is often small or counts as memory. */
    private long snapshotLogBytes() {
        return Objects.requireNonNullElse(snapshotLogBytes, isStateless() ? 64L << 20 : 256L << 20);
    }

    private long segmentBytes() {
        return Objects.requireNonNullElse(segmentBytes, isStateless() ? 8L << 20 : 64L << 20);
    }

    private void checkIdentity(List<String> problems) {
        if (clusterId != null && !CLUSTER_ID.matcher(clusterId.strip()).matches()) {
            problems.add(
                    "clusterId(\"" + clusterId + "\") is not a cluster id, which is a UUID of 36 characters. Copy it"
                            + " from a running node's status or log. The cluster's name belongs in cluster(...)");
        }
        if (bootstrapWait != null && (bootstrapWait.isNegative() || bootstrapWait.compareTo(Duration.ofHours(1)) > 0)) {
            problems.add("bootstrapWait(" + bootstrapWait + ") must be between zero and one hour");
        }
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
            problems.add("peers(...) is missing: list " + (observer ? "the voters" : "all peers, including this one,")
                    + " as 1=host:port,2=host:port,3=host:port");
        } else {
            addresses = PeerList.parse(peers, problems);
        }
        if (id == null) {
            if (!observer) {
                problems.add("id(...) is missing: give this peer one of the ids in peers(...)");
            }
        } else if (id < 1 || id > PeerId.MAX) {
            problems.add("id(" + id + ") is outside 1.." + PeerId.MAX);
        } else if (observer) {
            if (addresses.containsKey(PeerId.of(id))) {
                problems.add("observer() is set, but id(" + id + ") is in peers(...), which lists the voters "
                        + addresses.keySet() + ". Remove id(...), or remove observer() if this node should vote");
            }
        } else if (problems.size() == before && !addresses.containsKey(PeerId.of(id))) {
            // Check this only if the list was valid, to avoid reporting a follow-on error.
            problems.add("id(" + id + ") is not in peers(...), which lists " + addresses.keySet() + ". Add " + id
                    + " to peers(...) on every peer, or set id(...) to one of them, or use observer() for a node that"
                    + " does not vote");
        }
        return addresses;
    }

    private void checkParts(List<String> problems) {
        if (directory == null && storage == null && !isStateless()) {
            problems.add("dataDir(...) is missing: give this node its own directory on a local disk"
                    + (observer ? ", or set scratchDir(...)" : ""));
        } else if (directory != null && storage != null) {
            problems.add("dataDir(" + directory + ") and storage(...) are both set: use only one of them."
                    + " A test cluster sets a storage, so use storage(Storage.directory(path)) there");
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
        if (syncTimeout.isNegative() || syncTimeout.compareTo(Duration.ofHours(1)) > 0) {
            problems.add("syncTimeout(" + syncTimeout + ") must be between zero and one hour");
        }
        if (!proposeTimeout.isPositive()) {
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
        check(problems, "pacingWindow", pacingWindow, 1, Integer.MAX_VALUE);
        check(problems, "snapshotEvery: transactions", snapshotTransactions, 1, Long.MAX_VALUE);
        check(problems, "snapshotEvery: logBytes", snapshotLogBytes(), 1, Long.MAX_VALUE);
        check(problems, "segmentBytes", segmentBytes(), SEGMENT_BYTES_MIN, SEGMENT_BYTES_LIMIT);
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
        String prefix = "Cannot start " + (id != null ? "peer " + id : observer ? "an observer" : "peer ?")
                + " of cluster \"" + cluster + "\": ";
        return new StartException(
                problems.size() == 1
                        ? prefix + problems.getFirst()
                        : prefix + problems.size() + " errors\n- " + String.join("\n- ", problems));
    }
}
