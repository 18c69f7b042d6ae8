package io.zab.testkit.internal.sim;

import io.zab.protocol.Mark;
import io.zab.protocol.PeerSettings;
import io.zab.protocol.WriteBacklog;
import io.zab.testkit.internal.model.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;

/**
 * Checks L14: a write that would succeed without the wait for slow nodes does not fail because of it, and a small import does not end
 * that wait.
 *
 * <p>One node receives more slowly than the load needs. All others are fast enough, which the seeds without the wait confirm, so every
 * write must succeed. Sizes and bandwidths are about a sixty-fourth of the real ones.
 */
final class PacingCheck {
    static final int LARGE_BYTES = 400;
    static final PeerSettings.Limits LIMITS = new PeerSettings.Limits(
            4_000, 512_000, 128_000, 256_000, 256_000, 512_000, 128_000, 1_024, 4_096, 1_000_000);

    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final long LOAD_NANOS = 30 * SECOND;
    private static final long DEFAULT_TIMEOUT_NANOS = 10 * SECOND;
    private static final int SLOW_BYTES_PER_SECOND = 16_000;

    /** What the slow node receives, allowing for the headers. */
    private static final int SLOW_WRITES_PER_SECOND = SLOW_BYTES_PER_SECOND / (LARGE_BYTES + 80);

    private enum Kind {
        /** A steady load, whose writes would reach their timeout. */
        TIMEOUTS,
        /** A steady load, which would use up its node's permits. */
        PERMITS,
        /** An import with a second's worth in flight, beside another node's stream of small writes. */
        IMPORT
    }

    private final SimCluster simulation;
    private final Options options;
    private final QuorumView state;
    private final SplittableRandom random;
    private final Kind kind;
    private final long end;
    private String scenario = "";

    PacingCheck(SimCluster simulation, Options options) {
        this.simulation = simulation;
        this.options = options;
        state = new QuorumView(simulation, options, simulation.model(), HealthyQuorum.all(options.peers));
        random = Randoms.of(options.seed, "pacing");
        kind = Kind.values()[random.nextInt(Kind.values().length)];
        end = simulation.now() + LOAD_NANOS;
    }

    /** Runs the check in an idle and healthy cluster. It ends early with the run. */
    void run(long until) {
        int leader = Objects.requireNonNull(state.leader()).id();
        List<Integer> nodes = new ArrayList<>();
        for (int id = 1; id <= options.peers; id++) {
            if (id != leader) {
                nodes.add(id);
            }
        }
        int slow = nodes.remove(random.nextInt(nodes.size()));
        long distanceNanos = random.nextBoolean() ? random.nextLong(10 * MILLI, 50 * MILLI) : 0;
        shapeLinks(slow, distanceNanos);
        nodes.add(leader);
        int writer = nodes.remove(random.nextInt(nodes.size()));
        scenario = kind + " at peer " + writer + ", with leader " + leader + ", slow peer " + slow + " and "
                + distanceNanos / MILLI + " ms between the nodes";
        simulation.note(writer, "LOAD", scenario, kind.ordinal());
        start(process(writer), process(nodes.get(random.nextInt(nodes.size()))));

        while (simulation.now() < end || hasOutstandingWrites()) {
            if (!simulation.stepLiveness(until)) {
                return;
            }
            if (kind == Kind.IMPORT && simulation.coverage().count(Mark.WAIT_ENDED_FOR_A_PRESSING_WRITE) > 0) {
                throw violation("a small import has made a write so late that the leader stopped waiting");
            }
        }
    }

    /** The idle rule finds a node beside much faster ones. So in most seeds, the others are only a little faster than the load. */
    private void shapeLinks(int slow, long distanceNanos) {
        int factor = random.nextInt(4) == 0 ? 30 : random.nextInt(3, 5);
        for (int from = 1; from <= options.peers; from++) {
            for (int to = 1; to <= options.peers; to++) {
                if (from != to) {
                    long bytesPerSecond = (long) SLOW_BYTES_PER_SECOND * (to == slow ? 1 : factor);
                    simulation.network().shape(from, to, distanceNanos, bytesPerSecond);
                }
            }
        }
    }

    private void start(SimProcess writer, SimProcess other) {
        int perSecond = (int) (SLOW_WRITES_PER_SECOND * random.nextDouble(1.6, 2.4));
        switch (kind) {
            case TIMEOUTS -> {
                long timeout = random.nextBoolean() ? DEFAULT_TIMEOUT_NANOS : random.nextLong(2 * SECOND, 8 * SECOND);
                repeat(perSecond, () -> write(writer, LARGE_BYTES, timeout));
            }
            case PERMITS -> writeWithinPermits(writer, perSecond, random.nextInt(2 * perSecond, 6 * perSecond));
            case IMPORT -> {
                repeat(4 * perSecond, () -> {
                    if (writer.clients().outstanding() < SLOW_WRITES_PER_SECOND) {
                        write(writer, LARGE_BYTES, DEFAULT_TIMEOUT_NANOS);
                    }
                });
                repeat(random.nextInt(20, 60), () -> write(other, 0, DEFAULT_TIMEOUT_NANOS));
            }
        }
    }

    private void writeWithinPermits(SimProcess writer, int perSecond, int permits) {
        var backlog = new WriteBacklog(List.of(), permits, Long.MAX_VALUE);
        writer.input(watched -> watched.peer().watchBacklog(backlog));
        repeat(perSecond, () -> {
            if (writer.clients().outstanding() >= permits) {
                throw violation("a write found all " + permits + " permits taken");
            }
            write(writer, LARGE_BYTES, 2 * LOAD_NANOS);
        });
    }

    private void repeat(int perSecond, Runnable action) {
        simulation.after(random.nextLong(1, 2 * SECOND / perSecond), () -> {
            if (simulation.now() < end) {
                action.run();
                repeat(perSecond, action);
            }
        });
    }

    private void write(SimProcess process, int bytes, long timeoutNanos) {
        SimRequest request = simulation.load().submit(process, timeoutNanos, new byte[bytes]);
        request.onFailure(outcome -> {
            throw violation(request + " with a timeout of " + timeoutNanos / MILLI + " ms ended as " + outcome);
        });
    }

    private boolean hasOutstandingWrites() {
        for (int id = 1; id <= options.peers; id++) {
            if (process(id).clients().outstanding() > 0) {
                return true;
            }
        }
        return false;
    }

    private SimProcess process(int id) {
        return Objects.requireNonNull(simulation.process(id));
    }

    private Violation violation(String what) {
        return new Violation("PacingCheck", "L14", what + " (" + scenario + "): " + state.describeAll());
    }
}
