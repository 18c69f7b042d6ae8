package io.zab.testkit.internal.sim;

import io.zab.testkit.sim.Fault;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/** Injects network faults. A blocked link stays blocked until it is healed. */
final class NetworkFaults {
    private final SimCluster simulation;
    private final Options options;
    private final FaultTargets targets;
    private final RandomGenerator random;
    private final FaultScheduler scheduler;

    NetworkFaults(
            SimCluster simulation,
            Options options,
            FaultTargets targets,
            RandomGenerator random,
            FaultScheduler scheduler) {
        this.simulation = simulation;
        this.options = options;
        this.targets = targets;
        this.random = random;
        this.scheduler = scheduler;
    }

    /** Injects a fault and returns whether it had an effect. */
    boolean inject(Fault fault, int id) {
        if (options.peers == 1) {
            return false;
        }
        switch (fault) {
            case BREAK_LINK -> simulation.network().breakLink(id, targets.otherThan(id), "broken");
            case PARTITION -> partition();
            case ONE_WAY -> simulation.network().block(id, targets.otherThan(id), true);
            case ISOLATE -> isolate(id);
            case HEAL -> heal();
            case SLOW_LINK -> slow(id, targets.otherThan(id));
            case SWIZZLE -> swizzle();
            case FLAP -> flap(targets.leaderOr(id));
            case LINK_GRAPH -> anyGraph();
            case DELAY_SPIKE -> simulation.network().delaySpike(simulation.now() + targets.duration() / 4);
            default -> throw new IllegalArgumentException("not a network fault: " + fault);
        }
        return true;
    }

    void cut(int a, int b) {
        simulation.network().block(a, b, true);
        simulation.network().block(b, a, true);
        if (random.nextBoolean()) {
            simulation.network().breakLink(a, b, "cut");
        }
    }

    /** Cuts the peer off from all others. */
    void isolate(int id) {
        for (int other = 1; other <= options.peers; other++) {
            if (other != id) {
                cut(id, other);
            }
        }
    }

    private void partition() {
        int side = random.nextInt(1 << options.peers);
        for (int a = 1; a <= options.peers; a++) {
            for (int b = a + 1; b <= options.peers; b++) {
                if ((side >> a - 1 & 1) != (side >> b - 1 & 1) && random.nextInt(8) > 0) {
                    cut(a, b);
                }
            }
        }
    }

    /** Slows a link so that a full window takes up to four follower timeouts. */
    private void slow(int from, int to) {
        long nanos = random.nextLong(1, 4 * options.timings.followerTimeout().toNanos());
        simulation.network().slow(from, to, nanos);
        if (random.nextBoolean()) {
            simulation.network().slow(to, from, nanos);
        }
    }

    /** Cuts off some peers one by one, then reconnects them in a different order. */
    private void swizzle() {
        List<Integer> peers = new ArrayList<>();
        for (int id = 1; id <= options.peers; id++) {
            if (random.nextInt(3) > 0) {
                peers.add(id);
            }
        }
        long gap = targets.duration() / 4;
        boolean oneWay = random.nextInt(3) == 0;
        long at = 0;
        for (int turn = 0; turn < 2; turn++) {
            boolean blocked = turn == 0;
            shuffle(peers);
            for (int id : peers) {
                at += 1 + random.nextLong(2 * gap + 1);
                scheduler.after(at, () -> clog(id, blocked, oneWay));
            }
        }
    }

    /** Toggles links periodically. A period close to a timeout interrupts the same attempt repeatedly. */
    private void flap(int id) {
        int other = targets.otherThan(id);
        boolean all = random.nextBoolean();
        long timeout = options.timings.followerTimeout().toNanos();
        long beat = random.nextLong(timeout / 10, 3 * timeout / 2);
        int turns = 2 * random.nextInt(2, 6);
        for (int turn = 0; turn < turns; turn++) {
            boolean blocked = turn % 2 == 0;
            scheduler.after(turn * beat, all ? () -> clog(id, blocked, false) : () -> clogLink(id, other, blocked));
        }
    }

    private void clogLink(int a, int b, boolean blocked) {
        simulation.note(a, blocked ? "is blocked" : "is unblocked", "towards " + b, b);
        simulation.network().block(a, b, blocked);
        simulation.network().block(b, a, blocked);
    }

    private void clog(int id, boolean blocked, boolean oneWay) {
        simulation.note(id, blocked ? "is blocked" : "is unblocked", "", 1);
        for (int other = 1; other <= options.peers; other++) {
            if (other != id) {
                simulation.network().block(id, other, blocked);
                if (!oneWay) {
                    simulation.network().block(other, id, blocked);
                }
            }
        }
    }

    private void shuffle(List<Integer> peers) {
        for (int i = peers.size() - 1; i > 0; i--) {
            Collections.swap(peers, i, random.nextInt(i + 1));
        }
    }

    /** Blocks each direction of each link independently, so that small clusters see every connectivity graph. */
    private void anyGraph() {
        int eighths = 1 + random.nextInt(7);
        StringBuilder cuts = new StringBuilder();
        for (int from = 1; from <= options.peers; from++) {
            for (int to = 1; to <= options.peers; to++) {
                boolean blocked = from != to && random.nextInt(8) < eighths;
                if (from != to) {
                    simulation.network().block(from, to, blocked);
                }
                cuts.append(blocked ? " " + from + ">" + to : "");
            }
        }
        simulation.note(0, "cut", cuts, eighths);
    }

    void heal() {
        for (int a = 1; a <= options.peers; a++) {
            for (int b = 1; b < a; b++) {
                simulation.network().heal(a, b);
            }
        }
    }
}
