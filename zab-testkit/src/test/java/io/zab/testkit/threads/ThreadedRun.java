package io.zab.testkit.threads;

import io.zab.NodeStatus;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.testkit.disk.SimDisk;
import io.zab.testkit.model.Violation;
import io.zab.testkit.sim.Randoms;
import io.zab.transport.InMemoryNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Tests what the simulator omits: complete nodes with real threads and a misbehaving application, on simulated disks
 * and an in-memory network. The seed chooses settings and faults, but thread scheduling varies, so runs are not
 * reproducible. The checks hold for any schedule in which threads occasionally run within the timeouts.
 */
final class ThreadedRun {
    private static final int FAULTS = 16;

    /**
     * The limit for every wait. It far exceeds all deadlines, and the 10 s that a node waits for a replacement
     * snapshot.
     */
    private static final Duration WAIT_MAX = Duration.ofSeconds(40);

    private enum FaultKind {
        RESTART,
        POWER_LOSS,
        POWER_LOSS_OF_ALL,
        DISK_FAILS,
        DISK_LOW,
        CUT_OFF,
        TRANSFER,
        APPLY_HANGS,
        APPLY_THROWS,
        APPLY_CLOSES,
        SNAPSHOT_HANGS,
        SNAPSHOT_FAILS,
        CALLBACK_CLOSES,
        EXECUTOR_ENDS
    }

    private final String cluster;
    private final SplittableRandom random;
    private final InMemoryNetwork network = new InMemoryNetwork();
    private final ApplyOrderCheck order = new ApplyOrderCheck();
    private final List<Incarnation.Machine> machines = new ArrayList<>();
    private final List<Incarnation> incarnations = new ArrayList<>();
    private final List<FaultKind> faults = new ArrayList<>(List.of(FaultKind.RESTART));
    private final List<String> done = new ArrayList<>();
    private int processes;

    ThreadedRun(long seed) {
        cluster = "seed" + seed;
        random = Randoms.of(seed, "threaded");
        TreeMap<PeerId, PeerAddress> peers = new TreeMap<>();
        int size = random.nextInt(4) == 0 ? 1 : 3;
        for (int id = 1; id <= size; id++) {
            peers.put(PeerId.of(id), new PeerAddress(PeerId.of(id), "memory-" + id, 1));
            machines.add(new Incarnation.Machine(
                    cluster, PeerId.of(id), peers, new SimDisk("disk" + id, random.split()), network.transport(id)));
        }
        Arrays.stream(FaultKind.values()).filter(fault -> random.nextBoolean()).forEach(faults::add);
    }

    /** Executes the run; call only once. Returns the violation, or null if it passed. */
    @Nullable
    Violation run() {
        try {
            machines.forEach(machine -> incarnations.add(start(machine)));
            serve();
            for (int i = 0; i < FAULTS; i++) {
                incarnations.forEach(incarnation -> incarnation.burst(random.split()));
                inject(faults.get(random.nextInt(faults.size())), random.nextInt(incarnations.size()), random.split());
                if (random.nextBoolean()) {
                    serve();
                }
            }
            serve();
            await(
                    "RoomComesBack",
                    () -> incarnations.stream()
                            .allMatch(incarnation -> incarnation.isStopped() || isIdle(incarnation)));
            incarnations.forEach(this::end);
            await(
                    "NoThreadIsLeft",
                    () -> Thread.getAllStackTraces().keySet().stream()
                            .noneMatch(thread -> thread.getName().startsWith("zab-" + cluster + "-")));
            order.end();
            return order.broken();
        } catch (Violation violation) {
            return violation;
        } catch (RuntimeException e) {
            order.check(false, "NeverThrows", "%s at %s", e, List.of(e.getStackTrace()));
            return order.broken();
        } finally {
            for (Incarnation incarnation : incarnations) {
                incarnation.node.close();
                incarnation.endExecutor();
            }
        }
    }

    /**
     * A node that is not ready counts as idle: a pending fault may have removed the quorum, leaving requests in flight.
     */
    private static boolean isIdle(Incarnation incarnation) {
        NodeStatus status = incarnation.node.status();
        return !status.ready() || status.outstandingRequests() == 0 && status.outstandingBytes() == 0;
    }

    private void inject(FaultKind fault, int victim, SplittableRandom faultRandom) {
        done.add(fault + " " + (victim + 1));
        Incarnation incarnation = incarnations.get(victim);
        int soon = faultRandom.nextInt(12);
        switch (fault) {
            case RESTART -> restart(victim);
            case POWER_LOSS -> incarnation.ledger.whileApplying(soon, () -> incarnation.disk.end(SimDisk::powerLoss));
            case POWER_LOSS_OF_ALL -> {
                List<Incarnation> all = List.copyOf(incarnations);
                incarnation.ledger.whileApplying(soon, () -> all.forEach(each -> each.disk.end(SimDisk::powerLoss)));
            }
            case DISK_FAILS -> incarnation.disk.injectFailure(anyFailure(faultRandom));
            case DISK_LOW -> runLow(incarnation, faultRandom);
            case CUT_OFF -> cutOff(victim, faultRandom);
            case TRANSFER -> incarnations.forEach(Incarnation::transferLeadership);
            case APPLY_HANGS -> hang(victim, faultRandom, hanging -> incarnation.ledger.whileApplying(soon, hanging));
            case APPLY_THROWS -> incarnation.ledger.whileApplying(soon, incarnation::fail);
            case APPLY_CLOSES -> incarnation.ledger.whileApplying(soon, incarnation.node::close);
            case SNAPSHOT_HANGS -> hang(victim, faultRandom, incarnation.ledger::whileWriting);
            case SNAPSHOT_FAILS -> {
                Consumer<SimDisk> failure = anyFailure(faultRandom);
                incarnation.ledger.whileWriting(() -> incarnation.disk.injectFailure(failure));
            }
            case CALLBACK_CLOSES ->
                incarnation.propose(Long.BYTES, Duration.ofMillis(200), applied -> incarnation.node.close());
            case EXECUTOR_ENDS -> {
                incarnation.endExecutor();
                incarnation.burst(faultRandom);
                restart(victim);
            }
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
        IntStream.range(0, incarnations.size())
                .filter(other -> other != victim)
                .forEach(other -> network.cut(victim + 1, other + 1));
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
            } catch (InterruptedException e) {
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

    private void load(SplittableRandom faultRandom) {
        incarnations.forEach(incarnation -> incarnation.burst(faultRandom));
        await("EveryFutureEnds", () -> incarnations.stream().allMatch(Incarnation::hasAnsweredAll));
    }

    /** Waits until a request succeeds at each peer, restarting stopped nodes. */
    private void serve() {
        for (int i = 0; i < incarnations.size(); i++) {
            int peer = i;
            AtomicBoolean served = new AtomicBoolean();
            await("AllServeAgain", () -> {
                IntStream.range(0, incarnations.size())
                        .filter(each -> incarnations.get(each).isStopped()
                                || incarnations.get(each).disk.isGone())
                        .forEach(this::restart);
                Incarnation incarnation = incarnations.get(peer);
                if (incarnation.hasAnsweredAll() && !served.get()) {
                    incarnation.propose(Long.BYTES, Duration.ofSeconds(1), served::set);
                }
                return served.get();
            });
        }
    }

    private Incarnation start(Incarnation.Machine machine) {
        return new Incarnation(++processes, machine, order, Randoms.of(processes, cluster));
    }

    private void restart(int peer) {
        end(incarnations.get(peer));
        incarnations.set(peer, start(machines.get(peer)));
    }

    private void end(Incarnation incarnation) {
        incarnation.node.close();
        incarnation.endExecutor();
        await("EveryFutureEnds", incarnation::hasAnsweredAll);
        incarnation.disk.end(SimDisk::processCrash);
    }

    /** Polls, because nodes send no notification for most of these conditions. */
    private void await(String invariant, BooleanSupplier kept) {
        long until = System.nanoTime() + WAIT_MAX.toNanos();
        while (!kept.getAsBoolean()) {
            order.check(System.nanoTime() - until < 0, invariant, "not within %s: %s", WAIT_MAX, incarnations);
            order.requireUnbroken();
            LockSupport.parkNanos(5_000_000);
        }
    }

    @Override
    public String toString() {
        return "peers=" + machines.size() + " " + done;
    }
}
