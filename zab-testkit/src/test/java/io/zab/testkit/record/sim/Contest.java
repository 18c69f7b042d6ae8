package io.zab.testkit.record.sim;

import static io.zab.testkit.record.sim.RecordRun.MILLISECOND;
import static io.zab.testkit.record.sim.RecordRun.SECOND;

import io.zab.testkit.record.sim.SimUpdate.End;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Checks the liveness of a healed cluster. All nodes compete for the same data, and each must complete some updates, although
 * one of them, the underdog, is distant or slow.
 */
final class Contest {
    private enum Kind {
        /** All nodes write one key. */
        HOT_KEY,
        /** The underdog scans a map that the others write. */
        SCAN,
        /** The underdog reads another key in each run, which another node then writes. */
        AMBUSH,
        /** The underdog dies while it is in the queue, and the leader's clock may be set back. */
        DEATH
    }

    private static final int ANSWERS = 4;
    private static final long LIMIT_NANOS = 40 * SECOND;
    private static final long POLL_NANOS = 50 * MILLISECOND;
    private static final long DISTANCE_NANOS = 100 * MILLISECOND;
    private static final long SLOW_NANOS = 400 * MILLISECOND;

    /** It outlasts the turn that a command can ask for, so its node must renew that. */
    private static final long VERY_SLOW_NANOS = 1500 * MILLISECOND;

    /** Long enough to end a batch, so that a slow function runs while that batch is in flight. */
    private static final long MEDIUM_NANOS = 25 * MILLISECOND;

    /** The generated programs leave this key alone, except for their scans. */
    private static final long HOT = 100;

    private final RecordRun run;
    private final Kind kind;
    private final Map<SimNode, Integer> answers = new IdentityHashMap<>();
    private List<SimNode> nodes = List.of();
    private SimNode underdog;
    private boolean competing;
    private boolean killed;
    private boolean over;

    Contest(RecordRun run) {
        this.run = run;
        this.kind = Kind.values()[run.random.nextInt(Kind.values().length)];
    }

    boolean isOver() {
        return over;
    }

    void start() {
        run.after(
                SECOND,
                () -> await(
                        "the end of the earlier updates",
                        () -> run.runningNodes().stream().allMatch(node -> node.open.isEmpty())
                                && run.runningNodes().stream().anyMatch(SimNode::isReady),
                        this::compete));
    }

    private void await(String goal, BooleanSupplier reached, Runnable next) {
        poll(goal, reached, next, run.control.now() + LIMIT_NANOS);
    }

    private void poll(String goal, BooleanSupplier reached, Runnable next, long until) {
        if (reached.getAsBoolean()) {
            next.run();
        } else {
            run.check(
                    run.control.now() < until,
                    "Progress",
                    "%s has not reached %s. The underdog is node %d, and the answers are %s",
                    kind,
                    goal,
                    underdog == null ? 0 : underdog.id(),
                    nodes.stream()
                            .map(node -> node.id() + "=" + answers.get(node))
                            .toList());
            run.after(POLL_NANOS, () -> poll(goal, reached, next, until));
        }
    }

    private void compete() {
        nodes = run.runningNodes().stream().filter(SimNode::isReady).toList();
        underdog = nodes.get(run.random.nextInt(nodes.size()));
        competing = true;
        boolean distant = run.oneIn(2) && underdog.id() <= run.control.peers();
        boolean slow = !distant || run.oneIn(3);
        run.note(underdog.id(), "contest " + kind + (distant ? " distant" : "") + (slow ? " slow" : ""));
        if (distant) {
            run.control.shapeLinks(underdog.id(), DISTANCE_NANOS, Integer.MAX_VALUE);
        }
        for (SimNode node : nodes) {
            answers.put(node, 0);
            node.failedCommands = 0;
            if (!node.equals(underdog) && kind != Kind.AMBUSH) {
                keepCalling(node, 0);
            }
        }
        if (kind != Kind.AMBUSH && run.oneIn(2)) {
            keepCalling(underdog, MEDIUM_NANOS);
        }
        keepCalling(underdog, !slow ? 0 : kind == Kind.HOT_KEY && run.oneIn(2) ? VERY_SLOW_NANOS : SLOW_NANOS);
        await("enough answers on each node", () -> nodes.stream().allMatch(this::isServed), this::withdraw);
    }

    private boolean isServed(SimNode node) {
        boolean idle = kind == Kind.AMBUSH && !node.equals(underdog);
        return idle || !node.isRunning() || answers.get(node) >= ANSWERS;
    }

    private void keepCalling(SimNode node, long runNanos) {
        if (!competing || !node.isRunning()) {
            return;
        }
        SimUpdate update = node.submit(programOf(node), runNanos, 2 * LIMIT_NANOS);
        if (kind == Kind.AMBUSH) {
            long[] salt = {0};
            update.onRun = () -> ambush(ambushedKey(salt[0]++));
        }
        update.onEnd = end -> {
            answers.merge(node, end == End.ANSWERED ? 1 : 0, Integer::sum);
            long pause = node.equals(underdog) ? 0 : run.random.nextLong(80 * MILLISECOND);
            run.after(pause, () -> keepCalling(node, runNanos));
        };
    }

    private Program programOf(SimNode node) {
        if (kind == Kind.SCAN && node.equals(underdog)) {
            return (store, _) ->
                    "" + store.bags().put(HOT, Store.Bag.of(store.numbers().size()));
        }
        return switch (kind) {
            case HOT_KEY, DEATH -> (store, _) -> increment(store, HOT);
            case SCAN -> (store, _) -> increment(store, HOT + node.id());
            case AMBUSH -> (store, salt) -> increment(store, ambushedKey(salt));
        };
    }

    private static long ambushedKey(long salt) {
        return HOT + salt % 4;
    }

    private static String increment(Store store, long key) {
        return "" + store.numbers().merge(key, 1L, Long::sum);
    }

    private void ambush(long key) {
        nodes.stream()
                .filter(node -> !node.equals(underdog) && node.isRunning())
                .findFirst()
                .ifPresent(node -> node.submit((store, _) -> increment(store, key), 0, 2 * LIMIT_NANOS));
    }

    void onCommand() {
        if (kind == Kind.DEATH && competing && !killed && run.turns.contains(underdog.id())) {
            killed = true;
            answers.replaceAll((_, _) -> 0);
            run.skewMillis -= run.oneIn(2) ? 3_600_000 : 0;
            run.after(0, () -> run.control.restart(underdog.id(), false));
        }
    }

    /** A node whose callers have left must give up its place, or its reservation would delay the next writer. */
    private void withdraw() {
        competing = false;
        nodes.forEach(node -> List.copyOf(node.open).forEach(SimUpdate::abandon));
        run.after(
                SECOND,
                () -> await(
                        "an empty queue", () -> killed || nodes.stream().noneMatch(this::owesCommand), this::finish));
    }

    private boolean owesCommand(SimNode node) {
        return node.isRunning() && node.failedCommands == 0 && answers.get(node) > 0 && run.turns.contains(node.id());
    }

    private void finish() {
        run.count(Activity.CONTESTS);
        if (underdog.id() <= run.control.peers()) {
            run.control.shapeLinks(underdog.id(), 0, Integer.MAX_VALUE);
        }
        run.after(2 * DISTANCE_NANOS, () -> over = true);
    }
}
