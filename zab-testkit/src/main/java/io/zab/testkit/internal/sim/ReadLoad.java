package io.zab.testkit.internal.sim;

import io.zab.Zxid;
import io.zab.testkit.internal.invariant.cluster.Predicates;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Generates bursts of reads from clients that move between peers and remember the last zxid they saw. A read is
 * linearizable, requires the client's last zxid, or accepts any state.
 */
final class ReadLoad {
    private final SimCluster simulation;
    private final Options options;
    private final SplittableRandom random;
    private final Zxid[] seen = new Zxid[Predicates.CLIENTS];
    private int begun;
    private boolean on = true;

    ReadLoad(SimCluster simulation, Options options) {
        this.simulation = simulation;
        this.options = options;
        this.random = Randoms.of(options.seed, "reads");
        Arrays.fill(seen, Zxid.NONE);
    }

    void start() {
        for (int id = 1; id <= options.peers; id++) {
            scheduleNext(id);
        }
    }

    void stop() {
        on = false;
    }

    private void scheduleNext(int id) {
        simulation.after(random.nextLong(1, 2 * options.readNanos), () -> {
            if (on) {
                burst(id);
                scheduleNext(id);
            }
        });
    }

    private void burst(int id) {
        SimProcess process = simulation.process(id);
        int count = 1 + random.nextInt(options.readBurstMax);
        if (process == null) {
            return;
        }
        if (options.eagerReads && process.clients().openReads() == 0) {
            readRepeatedly(process);
        }
        for (int i = 0; i < count && process.clients().openReads() < options.outstandingMax; i++) {
            long wait = random.nextInt(4) == 0
                    ? 1 + random.nextLong(options.deadlineNanos)
                    : options.deadlineNanos * (1 + random.nextInt(8));
            int client = random.nextInt(Predicates.CLIENTS);
            @Nullable
            Zxid atLeast = switch (random.nextInt(8)) {
                case 0 -> Zxid.NONE;
                case 1, 2 -> seen[client];
                default -> null;
            };
            if (begun++ < options.reduction.readsMax()) {
                read(process, client, atLeast, wait);
            }
        }
    }

    /** Issues reads back to back, so that read rounds run as fast as the quorum responds. */
    private void readRepeatedly(SimProcess process) {
        if (on && !process.dead() && begun++ < options.reduction.readsMax()) {
            process.clients().read(0, null, process.clock() + options.deadlineNanos, _ -> readRepeatedly(process));
        }
    }

    /** Reads at every peer shortly after a leader is established, to catch a deposed leader that still serves reads. */
    void everywhereSoon() {
        for (int id = 1; id <= options.peers; id++) {
            int peer = id;
            for (int turn = 0; turn < 3; turn++) {
                simulation.after(
                        1
                                + random.nextLong(
                                        1 + turn * options.timings.heartbeat().toNanos()),
                        () -> one(peer));
            }
        }
    }

    private void one(int id) {
        SimProcess process = simulation.process(id);
        if (on && process != null && begun++ < options.reduction.readsMax()) {
            read(process, random.nextInt(Predicates.CLIENTS), null, options.deadlineNanos);
        }
    }

    SimRead read(SimProcess process, @Nullable Zxid atLeast, long waitNanos) {
        return read(process, 0, atLeast, waitNanos);
    }

    private SimRead read(SimProcess process, int client, @Nullable Zxid atLeast, long waitNanos) {
        return process.clients().read(client, atLeast, process.clock() + waitNanos, zxid -> saw(client, zxid));
    }

    /** Returns a callback that records the request's zxid as seen by its client. */
    Consumer<Zxid> clientCallback(long request) {
        int client = Predicates.client(request);
        return zxid -> saw(client, zxid);
    }

    private void saw(int client, Zxid zxid) {
        seen[client] = Zxid.max(seen[client], zxid);
    }
}
