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
    private static final int DEEDS = 16;

    /**
     * The limit for every wait. It far exceeds all deadlines, and the 10 s that a node waits for a replacement
     * snapshot.
     */
    private static final Duration WAIT_MAX = Duration.ofSeconds(40);

    private enum Deed {
        RESTART,
        POWER_LOSS,
        POWER_LOSS_OF_ALL,
        DISK_FAILS,
        DISK_LOW,
        CUT_OFF,
        HAND_OVER,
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
    private final Order order = new Order();
    private final List<Life.Machine> machines = new ArrayList<>();
    private final List<Life> lives = new ArrayList<>();
    private final List<Deed> deeds = new ArrayList<>(List.of(Deed.RESTART));
    private final List<String> done = new ArrayList<>();
    private int processes;

    ThreadedRun(long seed) {
        cluster = "seed" + seed;
        random = Randoms.of(seed, "threaded");
        TreeMap<PeerId, PeerAddress> peers = new TreeMap<>();
        int size = random.nextInt(4) == 0 ? 1 : 3;
        for (int id = 1; id <= size; id++) {
            peers.put(PeerId.of(id), new PeerAddress(PeerId.of(id), "memory-" + id, 1));
            machines.add(new Life.Machine(
                    cluster, PeerId.of(id), peers, new SimDisk("disk" + id, random.split()), network.transport(id)));
        }
        Arrays.stream(Deed.values()).filter(deed -> random.nextBoolean()).forEach(deeds::add);
    }

    /** Executes the run; call only once. Returns the violation, or null if it passed. */
    @Nullable
    Violation run() {
        try {
            machines.forEach(machine -> lives.add(start(machine)));
            serve();
            for (int i = 0; i < DEEDS; i++) {
                lives.forEach(incarnation -> incarnation.burst(random.split()));
                commit(deeds.get(random.nextInt(deeds.size())), random.nextInt(lives.size()), random.split());
                if (random.nextBoolean()) {
                    serve();
                }
            }
            serve();
            await(
                    "RoomComesBack",
                    () -> lives.stream().allMatch(incarnation -> incarnation.isStopped() || isIdle(incarnation)));
            lives.forEach(this::end);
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
            for (Life incarnation : lives) {
                incarnation.node.close();
                incarnation.endExecutor();
            }
        }
    }

    /**
     * A node that is not ready counts as idle: a pending fault may have removed the quorum, leaving requests in flight.
     */
    private static boolean isIdle(Life incarnation) {
        NodeStatus status = incarnation.node.status();
        return !status.ready() || status.outstandingRequests() == 0 && status.outstandingBytes() == 0;
    }

    private void commit(Deed deed, int victim, SplittableRandom dice) {
        done.add(deed + " " + (victim + 1));
        Life incarnation = lives.get(victim);
        int soon = dice.nextInt(12);
        switch (deed) {
            case RESTART -> restart(victim);
            case POWER_LOSS -> incarnation.ledger.whileApplying(soon, () -> incarnation.disk.end(SimDisk::powerLoss));
            case POWER_LOSS_OF_ALL -> {
                List<Life> all = List.copyOf(lives);
                incarnation.ledger.whileApplying(soon, () -> all.forEach(each -> each.disk.end(SimDisk::powerLoss)));
            }
            case DISK_FAILS -> incarnation.disk.hurt(anyFailure(dice));
            case DISK_LOW -> runLow(incarnation, dice);
            case CUT_OFF -> cutOff(victim, dice);
            case HAND_OVER -> lives.forEach(Life::handOver);
            case APPLY_HANGS -> hang(victim, dice, hanging -> incarnation.ledger.whileApplying(soon, hanging));
            case APPLY_THROWS -> incarnation.ledger.whileApplying(soon, incarnation::fail);
            case APPLY_CLOSES -> incarnation.ledger.whileApplying(soon, incarnation.node::close);
            case SNAPSHOT_HANGS -> hang(victim, dice, incarnation.ledger::whileWriting);
            case SNAPSHOT_FAILS -> {
                Consumer<SimDisk> failure = anyFailure(dice);
                incarnation.ledger.whileWriting(() -> incarnation.disk.hurt(failure));
            }
            case CALLBACK_CLOSES ->
                incarnation.propose(Long.BYTES, Duration.ofMillis(200), applied -> incarnation.node.close());
            case EXECUTOR_ENDS -> {
                incarnation.endExecutor();
                incarnation.burst(dice);
                restart(victim);
            }
        }
    }

    private static Consumer<SimDisk> anyFailure(SplittableRandom dice) {
        return switch (dice.nextInt(4)) {
            case 0 -> SimDisk::failNextSync;
            case 1 -> disk -> disk.mayOpen(false);
            default -> SimDisk::failNextTransfer;
        };
    }

    private void runLow(Life incarnation, SplittableRandom dice) {
        incarnation.disk.change(disk -> disk.fill(Life.RESERVE_BYTES / 2, false));
        await(
                "LowDiskIsSeen",
                () -> incarnation.isStopped()
                        || incarnation.disk.isGone()
                        || incarnation.node.status().diskLow());
        load(dice);
        incarnation.disk.change(SimDisk::makeRoom);
    }

    /** Isolates the peer for long enough that it may need a snapshot. */
    private void cutOff(int victim, SplittableRandom dice) {
        IntStream.range(0, lives.size())
                .filter(other -> other != victim)
                .forEach(other -> network.cut(victim + 1, other + 1));
        for (int left = 1 + dice.nextInt(4); left > 0; left--) {
            load(dice);
        }
        network.heal();
    }

    /** Blocks a thread in application code. All futures must still complete, and the node must still close. */
    private void hang(int victim, SplittableRandom dice, Consumer<Runnable> where) {
        CountDownLatch over = new CountDownLatch(1);
        where.accept(() -> {
            try {
                over.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        try {
            load(dice);
            switch (dice.nextInt(6)) {
                case 0 -> restart(victim);
                case 1, 2, 3 -> {
                    cutOff(victim, dice);
                    load(dice);
                    lives.get(victim).disk.hurt(anyFailure(dice));
                }
                default -> load(dice);
            }
        } finally {
            over.countDown();
        }
    }

    private void load(SplittableRandom dice) {
        lives.forEach(incarnation -> incarnation.burst(dice));
        await("EveryFutureEnds", () -> lives.stream().allMatch(Life::hasAnsweredAll));
    }

    /** Waits until a request succeeds at each peer, restarting stopped nodes. */
    private void serve() {
        for (int i = 0; i < lives.size(); i++) {
            int peer = i;
            AtomicBoolean served = new AtomicBoolean();
            await("AllServeAgain", () -> {
                IntStream.range(0, lives.size())
                        .filter(each -> lives.get(each).isStopped()
                                || lives.get(each).disk.isGone())
                        .forEach(this::restart);
                Life incarnation = lives.get(peer);
                if (incarnation.hasAnsweredAll() && !served.get()) {
                    incarnation.propose(Long.BYTES, Duration.ofSeconds(1), served::set);
                }
                return served.get();
            });
        }
    }

    private Life start(Life.Machine machine) {
        return new Life(++processes, machine, order, Randoms.of(processes, cluster));
    }

    private void restart(int peer) {
        end(lives.get(peer));
        lives.set(peer, start(machines.get(peer)));
    }

    private void end(Life incarnation) {
        incarnation.node.close();
        incarnation.endExecutor();
        await("EveryFutureEnds", incarnation::hasAnsweredAll);
        incarnation.disk.end(SimDisk::processCrash);
    }

    /** Polls, because nodes send no notification for most of these conditions. */
    private void await(String invariant, BooleanSupplier kept) {
        long until = System.nanoTime() + WAIT_MAX.toNanos();
        while (!kept.getAsBoolean()) {
            order.check(System.nanoTime() - until < 0, invariant, "not within %s: %s", WAIT_MAX, lives);
            order.requireUnbroken();
            LockSupport.parkNanos(5_000_000);
        }
    }

    @Override
    public String toString() {
        return "peers=" + machines.size() + " " + done;
    }
}
