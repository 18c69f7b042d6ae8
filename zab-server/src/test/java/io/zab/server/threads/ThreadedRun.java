package io.zab.server.threads;

import io.zab.NodeStatus;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.server.threads.Operation.Kind;
import io.zab.testkit.internal.disk.SimDisk;
import io.zab.testkit.internal.model.Violation;
import io.zab.testkit.internal.sim.Randoms;
import io.zab.transport.InMemoryNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Tests what the simulator omits: complete nodes with real threads and a misbehaving application, on simulated disks
 * and an in-memory network. The seed chooses settings and faults, but thread scheduling varies, so runs are not
 * reproducible. The checks hold for any schedule in which threads occasionally run within the timeouts.
 */
class ThreadedRun {
    private static final int FAULTS = 16;

    /** A poll that takes longer shows that the machine has stalled, and the excess does not count as waiting. */
    private static final long POLL_NANOS_MAX = 100_000_000;

    private static final Duration CALL_MAX = Duration.ofMinutes(5);

    final String cluster;
    final SplittableRandom random;
    final InMemoryNetwork network = new InMemoryNetwork();
    final ApplyOrderCheck order = new ApplyOrderCheck();
    final TreeMap<Integer, Incarnation> incarnations = new TreeMap<>();
    final List<Operation> done = new CopyOnWriteArrayList<>();

    private final List<Incarnation.Machine> machines = new ArrayList<>();
    private final Duration waitMax;
    private int processes;
    private long supervisedSince;
    private volatile long polledAt = System.nanoTime();

    /** Every wait fails after {@code waitMax}. */
    ThreadedRun(long seed, Duration waitMax) {
        this.cluster = "seed" + seed;
        this.random = Randoms.of(seed, "threaded");
        this.waitMax = waitMax;
    }

    Stream<Operation> generateFaults() {
        List<Kind> kinds = new ArrayList<>(List.of(Kind.RESTART));
        Kind.faults().stream().filter(_ -> random.nextBoolean()).forEach(kinds::add);
        return Stream.generate(() -> Operation.choose(kinds, 3, random)).limit(FAULTS);
    }

    /** Starts the cluster. */
    void begin() {
        TreeMap<PeerId, PeerAddress> peers = new TreeMap<>();
        int size = random.nextInt(4) == 0 ? 1 : 3;
        for (int id = 1; id <= size; id++) {
            peers.put(PeerId.of(id), new PeerAddress(PeerId.of(id), "memory-" + id, 1));
            machines.add(new Incarnation.Machine(
                    cluster, PeerId.of(id), peers, new SimDisk("disk" + id, random.split()), network.transport(id)));
        }
        IntStream.rangeClosed(1, size).forEach(this::restart);
    }

    /** Checks that the cluster works after the last operation. */
    void finish() {
        serve();
    }

    /** Executes the run; call only once. Returns the violation, or null if it passed. */
    @Nullable
    Violation run(Stream<Operation> operations) throws InterruptedException {
        Thread driver = new Thread(() -> drive(operations), "driver-" + cluster);
        driver.setDaemon(true);
        driver.start();
        while (driver.isAlive() && System.nanoTime() - polledAt < CALL_MAX.toNanos()) {
            driver.join(1000);
        }
        order.check(!driver.isAlive(), "EveryCallReturns", "the driver hangs at %s", List.of(driver.getStackTrace()));
        return order.broken();
    }

    private void drive(Stream<Operation> operations) {
        try {
            begin();
            serve();
            operations.forEachOrdered(operation -> {
                LoggerFactory.getLogger(ThreadedRun.class).info("performing {}", operation);
                done.add(operation);
                SplittableRandom choices = Randoms.of(operation.variant(), cluster);
                boolean settles = choices.nextBoolean();
                burst(choices.split());
                perform(operation, choices);
                if (settles) {
                    serve();
                }
            });
            finish();
            await(
                    "RoomComesBack",
                    () -> incarnations.values().stream()
                            .allMatch(incarnation -> incarnation.isStopped() || isIdle(incarnation)));
            List.copyOf(incarnations.keySet()).forEach(this::stop);
            await(
                    "NoThreadIsLeft",
                    () -> Thread.getAllStackTraces().keySet().stream()
                            .noneMatch(thread -> thread.getName().startsWith("zab-" + cluster + "-")));
            order.end();
        } catch (RuntimeException | Error e) {
            // A violation that the check has thrown is already stored, and takes precedence.
            order.check(false, "NeverThrows", "%s at %s", e, List.of(e.getStackTrace()));
        } finally {
            cleanUp();
        }
    }

    void cleanUp() {
        for (Incarnation incarnation : incarnations.values()) {
            incarnation.node.close();
            incarnation.endExecutor();
        }
    }

    /**
     * A node that is not ready counts as idle: a pending fault may have removed the quorum, leaving requests in flight.
     */
    private static boolean isIdle(Incarnation incarnation) {
        NodeStatus status = incarnation.node.status();
        return !status.ready() || status.outstandingRequests() == 0 && status.outstandingBytes() == 0;
    }

    void perform(Operation operation, SplittableRandom choices) {
        inject(operation.kind(), operation.target(incarnations.keySet()), choices);
    }

    void inject(Kind fault, int victim, SplittableRandom faultRandom) {
        Incarnation incarnation = incarnations.get(victim);
        int soon = faultRandom.nextInt(12);
        switch (fault) {
            case RESTART -> restart(victim);
            case POWER_LOSS -> incarnation.ledger.whileApplying(soon, () -> incarnation.disk.end(SimDisk::powerLoss));
            case POWER_LOSS_OF_ALL -> {
                List<Incarnation> all = List.copyOf(incarnations.values());
                incarnation.ledger.whileApplying(soon, () -> all.forEach(each -> each.disk.end(SimDisk::powerLoss)));
            }
            case DISK_FAILS -> incarnation.disk.injectFailure(anyFailure(faultRandom));
            case DISK_LOW -> runLow(incarnation, faultRandom);
            case CUT_OFF -> cutOff(victim, faultRandom);
            case TRANSFER -> incarnations.values().forEach(Incarnation::transferLeadership);
            case APPLY_HANGS -> hang(victim, faultRandom, hanging -> incarnation.ledger.whileApplying(soon, hanging));
            case APPLY_THROWS -> incarnation.ledger.whileApplying(soon, incarnation::fail);
            case APPLY_CLOSES -> incarnation.ledger.whileApplying(soon, incarnation.node::close);
            case SNAPSHOT_HANGS -> hang(victim, faultRandom, incarnation.ledger::whileWriting);
            case SNAPSHOT_FAILS -> {
                Consumer<SimDisk> failure = anyFailure(faultRandom);
                incarnation.ledger.whileWriting(() -> incarnation.disk.injectFailure(failure));
            }
            case CALLBACK_CLOSES ->
                incarnation.propose(Long.BYTES, Duration.ofMillis(200), _ -> incarnation.node.close());
            case EXECUTOR_ENDS -> {
                incarnation.endExecutor();
                incarnation.burst(faultRandom);
                restart(victim);
            }
            default -> throw new IllegalArgumentException(fault + " is not a fault");
        }
    }

    private static Consumer<SimDisk> anyFailure(SplittableRandom faultRandom) {
        return switch (faultRandom.nextInt(4)) {
            case 0 -> SimDisk::failNextSync;
            case 1 -> disk -> disk.mayOpen(false);
            default -> SimDisk::failNextTransfer;
        };
    }

    private void runLow(Incarnation incarnation, SplittableRandom faultRandom) {
        incarnation.disk.change(disk -> disk.fill(Incarnation.RESERVE_BYTES / 2, false));
        await(
                "LowDiskIsSeen",
                () -> incarnation.isStopped()
                        || incarnation.disk.isGone()
                        || incarnation.node.status().diskLow());
        load(faultRandom);
        incarnation.disk.change(SimDisk::makeRoom);
    }

    /** Isolates the peer for long enough that it may need a snapshot. */
    private void cutOff(int victim, SplittableRandom faultRandom) {
        int isolated = incarnations.get(victim).node.status().id().value();
        incarnations.values().stream()
                .map(each -> each.node.status().id().value())
                .filter(other -> other != isolated)
                .forEach(other -> network.cut(isolated, other));
        for (int left = 1 + faultRandom.nextInt(4); left > 0; left--) {
            load(faultRandom);
        }
        network.heal();
    }

    /** Blocks a thread in application code. All futures must still complete, and the node must still close. */
    private void hang(int victim, SplittableRandom faultRandom, Consumer<Runnable> where) {
        CountDownLatch over = new CountDownLatch(1);
        where.accept(() -> {
            try {
                over.await();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
        try {
            load(faultRandom);
            switch (faultRandom.nextInt(6)) {
                case 0 -> restart(victim);
                case 1, 2, 3 -> {
                    cutOff(victim, faultRandom);
                    load(faultRandom);
                    incarnations.get(victim).disk.injectFailure(anyFailure(faultRandom));
                }
                default -> load(faultRandom);
            }
        } finally {
            over.countDown();
        }
    }

    void burst(SplittableRandom choices) {
        incarnations.values().forEach(incarnation -> incarnation.burst(choices));
    }

    void load(SplittableRandom choices) {
        burst(choices);
        await("EveryFutureEnds", () -> incarnations.values().stream().allMatch(Incarnation::hasAnsweredAll));
    }

    /** Waits until a request succeeds at each node. */
    void serve() {
        List.copyOf(incarnations.keySet()).forEach(this::serve);
    }

    void serve(int id) {
        AtomicBoolean served = new AtomicBoolean();
        supervise("AllServeAgain", () -> {
            Incarnation incarnation = incarnations.get(id);
            if (incarnation.hasAnsweredAll() && !served.get()) {
                incarnation.propose(Long.BYTES, deadline(1), served::set);
            }
            return served.get();
        });
    }

    /** Waits for a condition, and meanwhile restarts the nodes that a fault stops. */
    void supervise(String invariant, BooleanSupplier reached) {
        supervisedSince = System.nanoTime();
        await(invariant, () -> {
            for (int id : List.copyOf(incarnations.keySet())) {
                if (incarnations.get(id).isStopped()
                        || incarnations.get(id).disk.isGone()) {
                    restart(id);
                }
            }
            return reached.getAsBoolean();
        });
    }

    /** Returns the deadline of an attempt within {@link #supervise}. It grows, so that a slow machine meets it too. */
    Duration deadline(int firstSeconds) {
        return Duration.ofSeconds(firstSeconds).plusNanos((System.nanoTime() - supervisedSince) / 2);
    }

    Incarnation start(int id, int number, SplittableRandom choices) {
        Incarnation.Machine machine = machines.get(id - 1);
        return new Incarnation(number, machine.disk(), order, choices, process -> process.startPlain(machine, choices));
    }

    /** Starts a node, and first stops it if it runs. */
    void restart(int id) {
        if (incarnations.containsKey(id)) {
            stop(id);
        }
        processes++;
        incarnations.put(id, start(id, processes, Randoms.of(processes, cluster)));
    }

    void stop(int id) {
        Incarnation incarnation = incarnations.get(id);
        incarnation.node.close();
        incarnation.endExecutor();
        await("EveryFutureEnds", incarnation::hasAnsweredAll);
        incarnation.disk.end(SimDisk::processCrash);
        incarnations.remove(id);
    }

    /** Polls, because nodes send no notification for most of these conditions. */
    private void await(String invariant, BooleanSupplier kept) {
        long left = waitMax.toNanos();
        for (int polls = 0; !kept.getAsBoolean(); polls++) {
            long now = System.nanoTime();
            left -= Math.min(now - polledAt, POLL_NANOS_MAX);
            polledAt = now;
            if (left < 0) {
                order.check(false, invariant, "not within %s:%s", waitMax, describeNodes());
            }
            order.requireUnbroken();
            LockSupport.parkNanos(polls < 50 ? 5_000_000 : 50_000_000);
        }
    }

    String describeNodes() {
        return incarnations.values().stream().map(each -> "\n  " + each).collect(Collectors.joining());
    }

    @Override
    public String toString() {
        return "peers=" + machines.size() + " " + done;
    }
}
