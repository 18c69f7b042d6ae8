package io.zab.recipes.sim;

import io.zab.PeerId;
import io.zab.protocol.PeerSettings;
import io.zab.runtime.admission.MemoryBudget;
import io.zab.testkit.internal.model.Violation;
import io.zab.testkit.internal.sim.Application;
import io.zab.testkit.internal.sim.Options;
import io.zab.testkit.internal.sim.Randoms;
import io.zab.testkit.internal.sim.RunControl;
import io.zab.testkit.internal.sim.Workload;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** One run of voters with default timeouts, in which a {@link Bystander} works beside one kind of load. */
final class LoadRun implements Workload {
    static final long MILLISECOND = 1_000_000;
    static final long SECOND = 1000 * MILLISECOND;

    /** Buffers, heaps and bulk data are this many times smaller than real ones, which keeps a run cheap. */
    static final int SCALE = 16;

    static final int PAYLOAD_BYTES = (64 << 10) / SCALE;

    private static final long START_MILLIS =
            Instant.parse("2030-01-01T00:00:00Z").toEpochMilli();

    final SplittableRandom random;
    RunControl control;
    LoadNode leader;
    LoadNode second;
    LoadNode third;

    private final long seed;
    private final String kind;
    private final long seconds;
    private final Consumer<LoadRun> load;
    private final LoadNode[] nodes;
    private boolean ended;

    LoadRun(long seed, LoadKind kind) {
        this(seed, 3, kind.toString(), kind.seconds, kind::start);
    }

    LoadRun(long seed, int voters, String kind, long seconds, Consumer<LoadRun> load) {
        this.seed = seed;
        this.kind = kind;
        this.seconds = seconds;
        this.load = load;
        nodes = new LoadNode[voters];
        random = Randoms.of(seed, "load");
    }

    /** Returns options with the scaled buffers that {@code Zab} has in a heap of 512 MiB. */
    Options options() {
        PeerSettings.Limits real =
                MemoryBudget.fitPreferred(256 << 20, 1 << 20, 3).limits();
        return Options.forLoad(
                seed,
                nodes.length,
                PAYLOAD_BYTES,
                new PeerSettings.Limits(
                        real.batchBytesMax() / SCALE,
                        real.historyCacheBytes() / SCALE,
                        real.followerWindowBytes() / SCALE,
                        real.applyWindowBytes() / SCALE,
                        real.undurableTailBytes() / SCALE,
                        real.uncommittedBytes() / SCALE,
                        real.forwardCreditBytes() / SCALE,
                        real.snapshotChunkBytes(),
                        real.batchRecordsMax() / SCALE,
                        real.epochRecordsMax(),
                        real.batchOverheadBytes() / SCALE,
                        real.catchUpLogBytes(),
                        real.followersMax()));
    }

    @Override
    public void start(RunControl started) {
        control = started;
        control.suspendFaults(3600 * SECOND);
        after(3 * SECOND, this::startLoad);
    }

    private void startLoad() {
        int first = List.of(nodes)
                .indexOf(List.of(nodes).stream()
                        .filter(node -> node.recipes.isLeading())
                        .findFirst()
                        .orElseThrow());
        leader = nodes[first];
        second = nodes[(first + 1) % nodes.length];
        third = nodes[(first + 2) % nodes.length];
        control.note(0, "LOAD", kind);
        load.accept(this);
        after(seconds * SECOND, () -> ended = true);
    }

    @Override
    public Application application(PeerId peer) {
        nodes[peer.value() - 1] = new LoadNode(this);
        return nodes[peer.value() - 1];
    }

    @Override
    public byte[] request(RandomGenerator source, int bytesMax) {
        return new byte[] {-1};
    }

    @Override
    public boolean needsMoreTime() {
        return !ended;
    }

    @Override
    public void end() {}

    List<LoadNode> nodes() {
        return Arrays.asList(nodes);
    }

    void expectTransfers(long afterNanos, int count) {
        int before = terms();
        after(
                afterNanos,
                () -> check(
                        terms() - before == count,
                        "LeaderLag",
                        "the leader changed " + (terms() - before) + " times instead of " + count));
    }

    private int terms() {
        return nodes().stream().mapToInt(node -> node.terms).sum();
    }

    LoadNode anyNode() {
        return nodes[random.nextInt(nodes.length)];
    }

    long now() {
        return control.now();
    }

    long wallMillis() {
        return START_MILLIS + now() / MILLISECOND;
    }

    /** Runs the action later, unless the load has ended by then. */
    void after(long nanos, Runnable action) {
        control.after(Math.min(nanos, 3600 * SECOND), () -> {
            if (!ended) {
                action.run();
            }
        });
    }

    void every(long nanos, Runnable action) {
        after(nanos, () -> {
            action.run();
            every(nanos, action);
        });
    }

    void check(boolean holds, String invariant, String message) {
        if (!holds) {
            throw new Violation(invariant, "L10", "beside the load " + kind + ", " + message);
        }
    }
}
