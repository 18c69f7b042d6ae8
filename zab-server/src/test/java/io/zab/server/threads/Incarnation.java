package io.zab.server.threads;

import io.zab.NodeListener;
import io.zab.NodeStatus;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.RoleChange;
import io.zab.Timeouts;
import io.zab.ZabNode;
import io.zab.runtime.NodeConfig;
import io.zab.runtime.NodeStarter;
import io.zab.runtime.admission.MemoryBudget;
import io.zab.testkit.internal.disk.SimDisk;
import io.zab.transport.Transport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** One process incarnation: a real node with random settings, its state machine, its executor and its open futures. */
final class Incarnation implements NodeListener {
    static final long RESERVE_BYTES = 64 << 20;

    final SharedDisk disk;
    final RecordingMachine ledger;
    final RecordingDatabase database;
    final ZabNode node;

    private final ApplyOrderCheck order;
    private final int number;
    private final ThreadPoolExecutor executor =
            new ThreadPoolExecutor(2, 2, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
    private final boolean listenerThrows;
    private final AtomicInteger open = new AtomicInteger();
    private volatile boolean mayFail;
    private volatile boolean orphaned;
    private int requests;

    /** The machine that a process runs on. */
    record Machine(
            String cluster, PeerId id, SortedMap<PeerId, PeerAddress> peers, SimDisk disk, Transport transport) {}

    Incarnation(
            int number,
            SimDisk disk,
            ApplyOrderCheck order,
            SplittableRandom random,
            Function<Incarnation, ZabNode> starter) {
        this.number = number;
        this.order = order;
        this.disk = new SharedDisk(disk);
        this.ledger = new RecordingMachine(order, random);
        this.listenerThrows = random.nextInt(4) == 0;
        if (random.nextBoolean()) {
            executor.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        }
        this.database = new RecordingDatabase(ledger, order, this.disk, random.split());
        this.node = starter.apply(this);
        String quarantine = node.status().quarantine();
        order.check(quarantine == null, "NoFalseCorruption", "a start created %s without any corruption", quarantine);
    }

    /** Starts a node with fixed voters, no mounts and tight limits. */
    ZabNode startPlain(Machine machine, SplittableRandom random) {
        return NodeStarter.start(
                new NodeConfig(
                        machine.cluster,
                        machine.id,
                        machine.peers,
                        disk.forNode(),
                        machine.transport,
                        ledger,
                        /* priority= */ 0,
                        Timeouts.fast(),
                        /* syncTimeout= */ Duration.ZERO,
                        /* proposeTimeout= */ Duration.ofSeconds(2),
                        NodeConfig.Payload.exactly(4096),
                        MemoryBudget.fit(Long.MAX_VALUE, 4096, machine.peers.size(), null),
                        new NodeConfig.Admission(
                                2 << random.nextInt(8), 8192L << random.nextInt(8), random.nextBoolean(), false, 8),
                        new NodeConfig.Snapshots(4 << random.nextInt(5), 1 << 20, true, true),
                        /* segmentBytes= */ 8192,
                        RESERVE_BYTES,
                        random.nextBoolean() ? executor : null,
                        this,
                        /* mounts= */ List.of(),
                        /* level= */ 1,
                        /* idIsRandom= */ false,
                        /* holdUpgrades= */ null,
                        /* transferOnPoorLinks= */ true,
                        /* waitForSlowNodes= */ true,
                        new NodeConfig.Identity(false, null, Duration.ZERO)),
                UnaryOperator.identity());
    }

    /**
     * Submits a burst of requests and reads. They share one deadline, because each call may block on backpressure until
     * then.
     */
    void burst(SplittableRandom random) {
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(2L << random.nextInt(8));
        for (int left = 1 + random.nextInt(60); left > 0; left--) {
            Duration deadline = Duration.ofNanos(until - System.nanoTime());
            int seen = order.seen();
            switch (random.nextInt(8)) {
                case 0 -> watch(node.read(ledger::size, deadline), (size, failure) -> order.read(seen, size, failure));
                case 1 ->
                    watch(node.readLocal(ledger::size, deadline), (size, failure) -> order.read(0, size, failure));
                default -> propose(Long.BYTES << random.nextInt(9), deadline, _ -> {});
            }
        }
    }

    /** Proposes a request. {@code then} runs as a stage of its future and receives whether it was applied. */
    void propose(int bytes, Duration deadline, Consumer<Boolean> then) {
        long request = ApplyOrderCheck.request(number, ++requests);
        watch(node.propose(ByteBuffer.allocate(bytes).putLong(request).array(), deadline), (result, failure) -> {
            order.answered(request, result, failure);
            then.accept(failure == null);
        });
    }

    void transferLeadership() {
        watch(node.transferLeadership(), (_, _) -> {});
    }

    private <T> void watch(CompletableFuture<T> future, BiConsumer<T, Throwable> stage) {
        open.incrementAndGet();
        var _ = future.whenComplete((result, failure) -> {
            try {
                stage.accept(result, failure);
            } catch (RuntimeException e) {
                order.check(false, "NeverThrows", "%s", e);
            } finally {
                open.decrementAndGet();
            }
        });
    }

    boolean hasAnsweredAll() {
        return open.get() == 0;
    }

    boolean isStopped() {
        return node.status().role() == Role.STOPPED;
    }

    /** Throws from the state machine. */
    void fail() {
        mayFail = true;
        throw new IllegalStateException("thrown by a test");
    }

    void loseCluster() {
        orphaned = true;
    }

    void endExecutor() {
        executor.shutdownNow();
    }

    @Override
    public void onRoleChange(RoleChange change) {
        boolean excused = switch (change.reason()) {
            case CLOSED -> true;
            case CLUSTER_REPLACED -> orphaned;
            case STORAGE_FAILED -> disk.hasFailed();
            case STATE_MACHINE_FAILED -> mayFail || disk.isGone();
            default -> false;
        };
        order.check(change.to() != Role.STOPPED || excused, "StopsForACause", "process %d: %s", number, change);
        if (listenerThrows) {
            throw new IllegalStateException("thrown by a test");
        }
    }

    @Override
    public String toString() {
        NodeStatus status = node.status();
        return "peer " + status.id() + " " + status.role() + " applied " + status.appliedZxid() + ", " + open
                + " futures open, " + status.outstandingRequests() + " outstanding, ready: "
                + node.health().ready() + ", " + node.admin().members()
                + ", failure: " + status.failure();
    }
}
