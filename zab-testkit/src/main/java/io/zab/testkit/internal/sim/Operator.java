package io.zab.testkit.internal.sim;

import io.zab.Reason;
import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.model.ModelPeer;
import io.zab.testkit.internal.model.Violation;
import io.zab.testkit.internal.model.VoterSets;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Acts as the operator and the autoscaler of a run with voter changes. At random times it requests a change, replaces an
 * observer, or restarts a founder at another feature level. Each action is a {@link Decision}, so a {@link Reduction}
 * can omit it.
 */
final class Operator {
    /** The time that a healed cluster has for one voter change, in follower timeouts. */
    private static final int CHANGE_TIMEOUTS = 30;

    private final SimCluster simulation;
    private final Options options;
    private final Layout layout;
    private final Faults faults;
    private final Model model;
    private final Machines machines;
    private final Deployment deployment;
    private final SplittableRandom times;
    private final DecisionRandom decisionRandom;
    private final VoterChanges changes;
    private final long intervalNanos;
    private int actions;
    private boolean restartedAll;

    Operator(SimCluster simulation, Options options, Faults faults) {
        this.simulation = simulation;
        this.options = options;
        this.layout = options.layout;
        this.faults = faults;
        this.model = simulation.model();
        this.machines = simulation.machines();
        this.deployment = machines.deployment();
        this.times = Randoms.of(options.seed, "operator");
        this.decisionRandom = new DecisionRandom(options.seed);
        this.changes = new VoterChanges(simulation, options, decisionRandom);
        long heartbeat = options.timings.heartbeat().toNanos();
        this.intervalNanos = Options.log(times, heartbeat / 3, 3 * heartbeat);
    }

    /** Leaves half of the spares and observers off. The others are already running during bootstrap. */
    void start() {
        for (int id = layout.founders() + 1; id <= layout.size(); id++) {
            if (times.nextBoolean()) {
                machines.switchOff(id, false);
            }
        }
        scheduleNext();
    }

    private void scheduleNext() {
        simulation.after(times.nextLong(1, 2 * intervalNanos), () -> {
            if (faults.areOn()) {
                String id = "o" + ++actions;
                if (model.committed().sealed() && options.reduction.allows(id)) {
                    decisionRandom.select(id);
                    faults.decisions().add(new Decision(id, act()));
                }
                scheduleNext();
            }
        });
    }

    private String act() {
        int what = decisionRandom.nextInt(10);
        int founder = 1 + decisionRandom.nextInt(layout.founders());
        if (what < 3 && layout.observers() > 0) {
            churn(layout.listening() + 1 + decisionRandom.nextInt(layout.observers()));
            return "OBSERVER_CHURN";
        }
        if (what < 6 && runsAtLevelOne(founder)) {
            upgrade(founder);
            return "UPGRADE";
        }
        if (what == 6 && mayDowngrade() && deployment.level(founder) == 2 && decisionRandom.nextBoolean()) {
            restartAt(founder, 1, MembershipEvent.LEVEL_TWO_DOWNGRADED);
            return "DOWNGRADE";
        }
        if (decisionRandom.nextInt(4) == 0) {
            // Most faults block the guards, so some requests get a period without new ones.
            faults.pauseTimedFaults(options.timings.followerTimeout().toNanos());
        }
        changes.requestAny();
        return "VOTER_CHANGE";
    }

    // ---- Observers

    /** Stops an observer, or replaces it with an empty one. The new one may take the id of another machine. */
    private void churn(int machine) {
        if (simulation.process(machine) != null && decisionRandom.nextInt(4) == 0) {
            machines.switchOff(machine, false);
        } else if (simulation.process(machine) == null && decisionRandom.nextBoolean()) {
            machines.switchOn(machine);
        } else {
            int first = (decisionRandom.nextInt(4) == 0 ? layout.founders() : layout.listening()) + 1;
            // An application that needs all peers healed also needs each to have its own id.
            boolean ownId = options.healsAll || decisionRandom.nextInt(3) == 0;
            replace(machine, ownId ? machine : decisionRandom.nextInt(first, layout.size() + 1));
        }
    }

    private void replace(int machine, int id) {
        simulation.note(machine, "OBSERVER", "is replaced by one with id " + id, id);
        machines.switchOff(machine, true);
        deployment.setId(machine, id);
        machines.switchOn(machine);
    }

    // ---- Feature levels

    private boolean runsAtLevelOne(int machine) {
        SimProcess process = simulation.process(machine);
        return deployment.level(machine) == 1
                || process != null && process.settings().level() == 1;
    }

    private void upgrade(int machine) {
        restartAt(machine, 2, MembershipEvent.LEVEL_ONE_UPGRADED);
    }

    /** A downgrade requires that no change is pending and that the peer list equals the voters. */
    private boolean mayDowngrade() {
        VoterSets sets = model.voterSets();
        return deployment.allowsLevelOne() && sets.possible().stream().allMatch(sets.founders()::equals);
    }

    private void restartAt(int machine, int level, MembershipEvent event) {
        simulation.note(machine, "LEVEL", level, level);
        deployment.setLevel(machine, level);
        SimProcess process = simulation.process(machine);
        if (process != null) {
            machines.killIfRunning(process, false);
        }
        simulation.coverage().hit(event);
    }

    /** Checks that a peer had cause to stop itself, and removes that cause where the next start would stop too. */
    void stopped(SimProcess process, Reason reason) {
        if (reason == Reason.SUPERSEDED
                && deployment.wasShared(process.settings().self())) {
            simulation.coverage().hit(MembershipEvent.ID_SUPERSEDED);
        } else if (reason == Reason.CONFIGURATION_REFUSED
                && process.settings().level() == 1
                && model.voterSets().everChanged()) {
            deployment.setLevel(process.id(), 2);
            simulation.coverage().hit(MembershipEvent.LEVEL_ONE_STOPPED);
        } else {
            throw Violation.of("M6", "%s stops with %s without cause", process.model(), reason);
        }
    }

    // ---- The end of a run

    /**
     * In half of the runs, continues until a change succeeds and cuts the power of all machines at that moment. Half of
     * those runs are healed first, and the change must then succeed in time.
     *
     * @return a bare majority of the new voters, which alone are restarted, or null
     */
    @Nullable
    HealthyQuorum awaitSuccess(long until) {
        decisionRandom.select("end");
        int ending = model.committed().sealed() && !options.healsAll ? decisionRandom.nextInt(4) : 0;
        int before = changes.successes();
        if (ending == 1) {
            for (int i = 0; i < options.steps && changes.successes() == before; i++) {
                if (!simulation.stepLiveness(until)) {
                    return null;
                }
            }
        } else if (ending == 2 && !changeWhileHealthy(until)) {
            return null;
        }
        if (changes.successes() == before) {
            return null;
        }
        HealthyQuorum majority = HealthyQuorum.minimal(options, model, decisionRandom);
        for (int id = 1; id <= options.peers; id++) {
            machines.killForEver(id, true);
        }
        restartedAll = true;
        return majority;
    }

    /** Heals all machines and requests changes until one succeeds. Returns false if the run ends first. */
    private boolean changeWhileHealthy(long until) {
        faults.stop();
        // Observers exert no backpressure, so the load of some seeds would keep a new voter from ever catching up.
        simulation.load().stop();
        finish();
        simulation.network().endDelays();
        HealthyQuorum all = HealthyQuorum.all(options.peers);
        new HealPhase(simulation, options, all, Randoms.of(options.seed, "freeze")).begin();
        for (ModelPeer peer : model.peers()) {
            if (peer.corrupt()) {
                machines.kill(peer.id(), false, false); // The restart detects the corruption.
                machines.heal(peer.id());
            }
        }
        QuorumView state = new QuorumView(simulation, options, model, all);
        long timeout = options.timings.followerTimeout().toNanos();
        long end = simulation.now() + CHANGE_TIMEOUTS * timeout + Liveness.FIXED_NANOS + 4 * options.snapshotNanos();
        long requestAt = 0;
        int before = changes.successes();
        while (changes.successes() == before) {
            if (simulation.now() >= requestAt) {
                requestAt = simulation.now() + options.timings.heartbeat().toNanos();
                requestValidChange(state.leader());
            }
            if (simulation.now() > end) {
                throw new Violation(
                        "ChangeSucceeds",
                        "M7",
                        "no voter change succeeds after healing. The last outcome is " + changes.lastOutcome() + "; "
                                + state.describeAll());
            }
            if (!simulation.stepLiveness(until)) {
                return false;
            }
        }
        return true;
    }

    /** Asks the leader, if there is one, for a change that a healthy cluster accepts. Does nothing while a request is open. */
    void requestValidChange(@Nullable SimProcess leader) {
        if (leader != null && model.voterSets().requests().isEmpty()) {
            changes.requestValid(leader, 4 * options.timings.followerTimeout().toNanos());
        }
    }

    /** Ends open requests, completes the upgrade and resolves id collisions, all of which may keep a peer out. */
    void finish() {
        for (int id = 1; id <= options.peers; id++) {
            SimProcess process = simulation.process(id);
            if (process != null) {
                process.changes().expire();
            }
            if (runsAtLevelOne(id)) {
                upgrade(id);
            }
            if (deployment.collides(id)) {
                machines.switchOff(id, true);
                deployment.setId(id, id);
            }
        }
    }

    /** Called when the liveness checks have passed. */
    void served() {
        if (restartedAll) {
            simulation.coverage().hit(MembershipEvent.NEW_MAJORITY_SERVED_ALONE);
        }
    }
}
