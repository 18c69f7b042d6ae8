package io.zab.testkit.internal.sim;

import io.zab.FailoverStep;
import io.zab.testkit.internal.invariant.cluster.Predicates;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Generates bursts of requests with deadlines at each peer, and starts the {@link ReadLoad}. */
final class Load {
    private final SimCluster simulation;
    private final Options options;
    private final SplittableRandom random;
    private final Workload workload;
    private final ReadLoad reads;
    private int submitted;
    private boolean on = true;

    Load(SimCluster simulation, Options options, Workload workload) {
        this.workload = workload;
        this.simulation = simulation;
        this.options = options;
        this.random = Randoms.of(options.seed, "load");
        this.reads = new ReadLoad(simulation, options);
    }

    void start() {
        for (int id = 1; id <= options.peers; id++) {
            scheduleNext(id);
        }
        reads.start();
    }

    void stop() {
        on = false;
        reads.stop();
    }

    void atStep(FailoverStep.Kind kind) {
        if (on && kind == FailoverStep.Kind.ESTABLISHED) {
            reads.everywhereSoon();
        }
    }

    private void scheduleNext(int id) {
        simulation.after(random.nextLong(1, 2 * options.loadNanos), () -> {
            if (on) {
                burst(id);
                scheduleNext(id);
            }
        });
    }

    private void burst(int id) {
        SimProcess process = simulation.process(id);
        int count = 1 + random.nextInt(options.burstMax);
        if (process == null) {
            return;
        }
        for (int i = 0; i < count && process.clients().outstanding() < options.outstandingMax; i++) {
            if (submitted++ < options.reduction.requestsMax()) {
                submit(process);
            }
        }
    }

    /** Submits {@code count} requests at once, ignoring the in-flight limit, even at an isolated peer. */
    void burst(SimProcess process, int count, RandomGenerator source) {
        for (int i = 0; i < count && submitted++ < options.reduction.requestsMax(); i++) {
            submit(process, 1 + source.nextLong(4 * options.deadlineNanos), source);
        }
    }

    private void submit(SimProcess process) {
        long wait = random.nextInt(4) == 0
                ? 1 + random.nextLong(options.deadlineNanos)
                : options.deadlineNanos * (1 + random.nextInt(8));
        submit(process, wait);
    }

    /** Submits one request, ignoring the in-flight limit. */
    SimRequest submit(SimProcess process, long waitNanos) {
        return submit(process, waitNanos, random);
    }

    private SimRequest submit(SimProcess process, long waitNanos, RandomGenerator source) {
        return submit(process, waitNanos, workload.request(source, options.payloadMax));
    }

    /** Submits one request with this payload, ignoring the in-flight limit. */
    SimRequest submit(SimProcess process, long waitNanos, byte[] asked) {
        long number = Predicates.request(
                process.id(), process.incarnation(), process.clients().submitted());
        ByteBuffer payload =
                ByteBuffer.allocate(Long.BYTES + asked.length).putLong(number).put(asked);
        return process.clients()
                .submit(payload.flip(), number, process.clock() + waitNanos, reads.clientCallback(number));
    }

    /** Submits one linearizable read, ignoring the in-flight limit. */
    SimRead read(SimProcess process, long waitNanos) {
        return reads.read(process, null, waitNanos);
    }
}
