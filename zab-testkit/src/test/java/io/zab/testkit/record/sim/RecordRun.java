package io.zab.testkit.record.sim;

import io.zab.PeerId;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.codec.RecordSchema;
import io.zab.record.state.Patch;
import io.zab.record.state.RecordState;
import io.zab.record.state.Span;
import io.zab.record.state.Turns;
import io.zab.record.state.Verdict;
import io.zab.testkit.internal.model.Violation;
import io.zab.testkit.internal.sim.Application;
import io.zab.testkit.internal.sim.Randoms;
import io.zab.testkit.internal.sim.RunControl;
import io.zab.testkit.internal.sim.Workload;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** The callers of one simulated run: generated updates under faults, and then a {@link Contest}. */
final class RecordRun implements Workload {
    static final RecordSchema<Store> SCHEMA = RecordSchema.of(Store.class);
    static final long MILLISECOND = 1_000_000;
    static final long SECOND = 1000 * MILLISECOND;

    /** The faults last for at least so many calls on ready nodes. */
    private static final int CALLS = 600;

    private static final int OPEN_MAX = 40;

    /** No run lasts this long, so a lost wake-up does not end as a passed deadline. */
    private static final long PATIENT_NANOS = 1000 * SECOND;

    final SplittableRandom random;
    final SerialModel model = new SerialModel(this);
    final Map<Activity, Long> counts = new EnumMap<>(Activity.class);
    final int payloadBytesMax;
    final int cancelsOneIn;
    final int failsOneIn;
    RunControl control;

    /** The queue after the latest command. */
    Turns turns = RecordState.EMPTY.turns();

    /** The error of the leader's clock. */
    long skewMillis;

    private final Programs programs;
    private final List<SimNode> nodes = new ArrayList<>();

    /** The leader's time of each command. */
    private final Map<Zxid, Long> times = new HashMap<>();

    private final long paceNanos;
    private final int burstMax;
    private final int activatesAtCall;
    private final int format2AtCall;

    /** Whether commands have the simulator's wall clocks, of which one runs backwards, until the faults end. */
    private final boolean wrongClocks;

    /** The latency that some nodes get during the faults, so that they have long chains and stale states; or 0. */
    private final long distanceNanos;

    private int calls;
    private boolean faulty = true;
    private Contest contest;

    RecordRun(long seed) {
        random = Randoms.of(seed, "record");
        programs = new Programs(random.split());
        payloadBytesMax = new int[] {128, 256, 1024}[random.nextInt(3)];
        cancelsOneIn = 20 << random.nextInt(6);
        failsOneIn = 10 << random.nextInt(4);
        paceNanos = MILLISECOND << random.nextInt(1, 5);
        burstMax = 1 << random.nextInt(4);
        activatesAtCall = random.nextInt(CALLS);
        format2AtCall = oneIn(2) ? 0 : random.nextInt(CALLS);
        wrongClocks = oneIn(4);
        distanceNanos = oneIn(2) ? 0 : random.nextLong(40 * MILLISECOND);
    }

    @Override
    public void start(RunControl started) {
        control = started;
        suspendFaultsLater();
        callLater();
    }

    /** Faults come so fast that few commands would be applied unless they pause. */
    private void suspendFaultsLater() {
        after(random.nextLong(SECOND / 3), () -> {
            long nanos = random.nextLong(SECOND);
            if (faulty) {
                control.suspendFaults(nanos);
                if (distanceNanos > 0) {
                    control.shapeLinks(random.nextInt(control.peers()) + 1, distanceNanos, Integer.MAX_VALUE);
                }
                after(nanos, this::suspendFaultsLater);
            }
        });
    }

    private void callLater() {
        if (!faulty) {
            return;
        }
        List<SimNode> running = runningNodes();
        if (!running.isEmpty()) {
            SimNode node = running.get(random.nextInt(running.size()));
            for (int left = random.nextInt(burstMax); left >= 0 && node.open.size() < OPEN_MAX; left--) {
                call(node);
            }
            if (oneIn(cancelsOneIn)) {
                node.cancelAny();
            }
        }
        if (oneIn(100)) {
            skewMillis = random.nextLong(-2000, 2000) << (oneIn(2) ? 0 : 20);
        }
        after(random.nextLong(paceNanos), this::callLater);
    }

    private void call(SimNode node) {
        boolean ready = node.isReady();
        if (ready || oneIn(20)) {
            calls += ready ? 1 : 0;
            node.submit(
                    programs.next(),
                    random.nextLong(oneIn(100) ? 100 * MILLISECOND : MILLISECOND / 10),
                    oneIn(4) ? random.nextLong(1, 4 * SECOND >> random.nextInt(10)) : PATIENT_NANOS);
        }
    }

    @Override
    public Application application(PeerId peer) {
        return new SimNode(this);
    }

    /** The simulator's own requests are empty. They fill the log, so that a slow peer needs a snapshot. */
    @Override
    public byte[] request(RandomGenerator source, int bytesMax) {
        return new byte[0];
    }

    @Override
    public boolean needsMoreTime() {
        return calls < CALLS && control.now() < 8 * SECOND;
    }

    @Override
    public void onHealed() {
        faulty = false;
        contest = new Contest(this);
        contest.start();
    }

    @Override
    public boolean isSettled() {
        return contest != null && contest.isOver();
    }

    @Override
    public void end() {}

    // ---- For the nodes and the checks

    void onStart(SimNode node) {
        nodes.add(node);
    }

    List<SimNode> runningNodes() {
        nodes.removeIf(node -> !node.isRunning());
        return List.copyOf(nodes);
    }

    /** Applies a command, and checks it if no node has applied it before. */
    RecordState.Applied apply(RecordState state, Patch patch, Transaction transaction) {
        int proposer = transaction.proposer().value();
        Long known = times.get(transaction.zxid());
        if (known != null) {
            return state.apply(patch, proposer, known);
        }
        long millis = wrongClocks && faulty
                ? transaction.leaderTime().toEpochMilli()
                : control.now() / MILLISECOND + skewMillis;
        times.put(transaction.zxid(), millis);
        RecordState.Applied applied = state.apply(patch, proposer, millis);
        note(proposer, "command " + patch.id() + (patch.chained() ? " (chained) " : " ") + applied.verdict());
        count(
                switch (applied.verdict()) {
                    case WON -> patch.chained() ? Activity.CHAINED_WINS : Activity.WINS;
                    case STALE -> Activity.STALE_COMMANDS;
                    case BLOCKED -> Activity.BLOCKED_COMMANDS;
                    case ORPHANED -> Activity.ORPHANED_COMMANDS;
                    case RENEWED -> Activity.RENEWED_TURNS;
                });
        Turns before = turns;
        turns = applied.state().turns();
        for (SimNode node : nodes) {
            if (node.id() != proposer && before.contains(node.id()) && !turns.contains(node.id())) {
                count(Activity.EXPIRED_TURNS);
            }
        }
        if (applied.verdict() == Verdict.WON) {
            model.onWon(patch, applied.state());
            if (patch.parts().stream().anyMatch(part -> !part.ranges().isEmpty())) {
                count(Activity.WINS_WITH_RANGES);
            }
            if (patch.parts().stream()
                    .flatMap(part -> part.deletions().stream())
                    .anyMatch(span -> !span.equals(Span.ALL))) {
                count(Activity.RANGE_DELETIONS);
            }
        }
        if (contest != null) {
            contest.onCommand();
        }
        return applied;
    }

    void onEnd(SimUpdate update) {
        switch (update.end) {
            case ANSWERED -> {}
            case UNKNOWN -> count(Activity.UNKNOWN_OUTCOMES);
            case NOT_APPLIED -> {
                count(Activity.NOT_APPLIED_UPDATES);
                check(!update.applied, "NotApplied", "%s was applied, but fails as not applied", update);
            }
        }
    }

    /** Whether faults and generated updates are still being started. */
    boolean isFaulty() {
        return faulty;
    }

    /** Whether version 2 is active. Each node learns that later. */
    boolean isActivated() {
        return calls > activatesAtCall || !faulty;
    }

    /** Whether all nodes can apply format 2. Each node learns that later. */
    boolean isFormat2Agreed() {
        return calls >= format2AtCall || !faulty;
    }

    /** Runs an action later, unless the run has settled by then. */
    void after(long nanos, Runnable action) {
        control.after(nanos, () -> {
            if (!isSettled()) {
                action.run();
            }
        });
    }

    boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }

    void check(boolean holds, String invariant, String format, Object... values) {
        if (!holds) {
            throw violation(invariant, format, values);
        }
    }

    Violation violation(String invariant, String format, Object... values) {
        return new Violation(invariant, "core", String.format(Locale.ROOT, format, values));
    }

    void note(int peer, String detail) {
        control.note(peer, "RECORD", detail);
    }

    void count(Activity activity) {
        counts.merge(activity, 1L, Long::sum);
    }
}
