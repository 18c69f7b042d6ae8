package io.zab.testkit.sim;

import io.zab.testkit.model.Model;
import io.zab.testkit.model.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What must become true once a core is healed: every {@link Goal} within its time; and then it must remain so: {@link NothingChanges}, {@link QuietIsQuiet}.
 */
final class Liveness {
    /** In follower timeouts: so long after the healing there must be a leader, and all be at rest. */
    private static final int LED = 10;

    private static final int RESTED = 20;
    /** What does not depend on the timeouts of a run: whoever failed three times rests for a second or more, and who looks repeats itself each second. */
    private static final long FIXED_NANOS = 3_000_000_000L;

    private static final int QUIET = 3;
    /** So often those outside of the core may lead for a while. */
    private static final int CHANGES = 20;

    private final Simulation simulation;
    private final Options options;
    private final Load load;
    private final HealthyQuorum healthyQuorum;
    private final CoreState state;
    private final long healed;
    private final long timeout;
    private long ledAfter = -1;
    private long restedAfter = -1;
    private boolean wasLed;

    Liveness(Simulation simulation, Options options, Model model, Load load, HealthyQuorum healthyQuorum) {
        this.simulation = simulation;
        this.options = options;
        this.load = load;
        this.healthyQuorum = healthyQuorum;
        this.state = new CoreState(simulation, options, model, healthyQuorum);
        this.healed = simulation.now();
        this.timeout = options.timings.followerTimeout().toNanos();
    }

    void check(long until) {
        wasLed = state.leader() != null;
        List<Asked> asked = askAll();
        if (!isLed(until) || !comesToRest(healed, until)) {
            return;
        }
        restedAfter = simulation.now() - healed;
        requireAnswered(asked);
        if (restartRotten() && !comesToRest(until)) {
            return;
        }
        if (isServed(until)) {
            staysSo(until);
        }
    }

    private record Asked(SimProcess process, SimRequest request, SimRead read) {}

    /** Without a deadline that could end them: what gets stuck among what went wrong is found out. */
    private List<Asked> askAll() {
        List<Asked> asked = new ArrayList<>();
        for (int id : healthyQuorum.peers()) {
            SimProcess process = simulation.process(id);
            if (process != null && !process.leaving()) {
                asked.add(new Asked(process, load.submit(process, 1L << 50), load.read(process, 1L << 50)));
            }
        }
        return asked;
    }

    /** But for those whose process has ended, and whom a leader from outside need not reach. */
    private void requireAnswered(List<Asked> asked) {
        List<Integer> served = state.servedBy(leader());
        for (Asked each : asked) {
            boolean concerned = !each.process.ends() && !each.process.dead() && served.contains(each.process.id());
            if (concerned && !(each.request.isApplied() && each.read.hasRun())) {
                throw new Violation(
                        Goal.ALL_IS_ANSWERED.toString(),
                        "L2",
                        each.request + " was not applied, or " + each.read + " has not run: " + state.told());
            }
        }
    }

    /** What has rotted under a process that runs must hinder nobody but itself; what its next start finds comes after that. */
    private boolean restartRotten() {
        boolean any = false;
        for (int id : healthyQuorum.peers()) {
            if (simulation.model().peer(id).rotten() && simulation.process(id) != null) {
                simulation.machines().kill(id, false, false);
                simulation.machines().heal(id);
                any = true;
            }
        }
        return any;
    }

    /** A request or read that nothing hinders is not just answered but applied or run. False if the run ends before. */
    private boolean isServed(long until) {
        Map<Integer, SimRequest> requests = new TreeMap<>();
        Map<Integer, SimRead> reads = new TreeMap<>();
        for (int id : state.servedBy(leader())) {
            SimProcess process = simulation.process(id);
            if (process != null) {
                requests.put(id, load.submit(process, 1L << 50));
                reads.put(id, load.read(process, 1L << 50));
            }
        }
        if (!comesToRest(until)) {
            return false;
        }
        // Whom a leader from outside has served another need not reach.
        requests.keySet().retainAll(state.servedBy(leader()));
        reads.keySet().retainAll(state.servedBy(leader()));
        if (!requests.values().stream().allMatch(SimRequest::isApplied)
                || !reads.values().stream().allMatch(SimRead::hasRun)) {
            throw new Violation(
                    Goal.ALL_IS_ANSWERED.toString(),
                    "L2",
                    "not all of " + requests + " were applied, or not all of " + reads + " have run");
        }
        return true;
    }

    /** How long it took; null if the run ended before. */
    @Nullable
    HealTime time() {
        return restedAfter < 0 ? null : new HealTime(options, healthyQuorum.isAll(), wasLed, ledAfter, restedAfter);
    }

    /** False if the run ends before. */
    private boolean isLed(long until) {
        while (state.leader() == null) {
            for (int i = 0; i < 10; i++) {
                if (!simulation.stepOn(until)) {
                    return false;
                }
            }
            if (simulation.now() > healed + LED * timeout + slackNanos() + 2 * options.snapshotNanos()) {
                throw miss(healed);
            }
        }
        ledAfter = simulation.now() - healed;
        return true;
    }

    /** False if the run ends before. */
    private boolean comesToRest(long until) {
        return comesToRest(simulation.now(), until);
    }

    private boolean comesToRest(long begun, long until) {
        long end = begun + RESTED * timeout + slackNanos() + workNanos();
        while (state.unmet(Goal.AT_REST) != null) {
            for (int i = 0; i < 50; i++) {
                if (!simulation.stepOn(until)) {
                    return false;
                }
            }
            if (simulation.now() > end) {
                throw miss(begun);
            }
        }
        return true;
    }

    /** The default timeouts have to do without; those that are drawn may be a twentieth of the fixed times. */
    private long slackNanos() {
        return options.defaultTimeouts ? 0 : FIXED_NANOS;
    }

    /** What is outstanding may have to go one by one, if batches and windows are small: a round trip each, and two disks. And somebody may need a snapshot. */
    private long workNanos() {
        long outstanding = 0;
        for (int id = 1; id <= options.peers; id++) {
            SimProcess process = simulation.process(id);
            outstanding += process == null ? 0 : process.clients().outstanding();
        }
        return outstanding * 2 * (options.writeNanos + options.syncNanos + 2 * options.netNanos)
                + 2 * options.snapshotNanos();
    }

    private Violation miss(long since) {
        Goal unmet = state.unmet(Goal.AT_REST);
        Goal goal = unmet == null ? Goal.SOMEBODY_LEADS : unmet; // Now, and a while ago nobody led yet.
        long millis = (simulation.now() - since) / 1_000_000;
        return new Violation(
                goal.toString(),
                goal.rule(),
                millis + " ms or " + (simulation.now() - since) / timeout + " follower timeouts after " + healthyQuorum
                        + ": " + state.told());
    }

    /** A leader of the core stays. One from outside may lose its quorum once more; whoever is elected instead need not be of the core either, but some day it is. */
    private void staysSo(long until) {
        for (int i = 0; i < CHANGES; i++) {
            NothingChanges changes = new NothingChanges(simulation, healthyQuorum, leader());
            QuietIsQuiet quiet = new QuietIsQuiet(simulation, options, healthyQuorum);
            long end = simulation.now() + QUIET * timeout;
            while (simulation.now() < end) {
                if (!simulation.stepOn(until)) {
                    return;
                }
            }
            // Those outside of the core may have load of their own.
            if (!healthyQuorum.isAll() && !comesToRest(until)) {
                return;
            }
            if (changes.check(state) && changes.nothing()) {
                quiet.check();
                answersAtOnce(until);
                return;
            }
        }
        throw new Violation(
                "NothingChanges", "L4", "the leader has changed again and again, for peers outside of the core");
    }

    private void answersAtOnce(long until) {
        Promptness promptness = new Promptness(simulation, options, state);
        if (healthyQuorum.isAll() && promptness.isMeasurable()) {
            promptness.check(load, until);
        }
    }

    private SimProcess leader() {
        SimProcess leader = state.leader();
        if (leader == null) {
            throw new Violation(
                    Goal.SOMEBODY_LEADS.toString(), "L1", "there was a leader, and it did not stay: " + state.told());
        }
        return leader;
    }
}
