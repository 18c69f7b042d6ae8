package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.protocol.ChangeOutcome;
import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.model.ModelChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Requests random voter changes as the documented procedure prescribes: it starts added peers first, and stops removed
 * ones only after success. It does not look at which peers are up, so the leader's guards must do that.
 */
final class VoterChanges {
    private static final int REQUESTS_MAX = 2;

    private final SimCluster simulation;
    private final Options options;
    private final Model model;
    private final Machines machines;
    private final RandomGenerator random;
    private final FaultTargets targets;
    /** The latest request whose outcome is not known to the operator, who may repeat it. */
    private @Nullable ModelChange unconfirmed;

    private int successes;
    private String lastOutcome = "none";

    VoterChanges(SimCluster simulation, Options options, RandomGenerator random) {
        this.simulation = simulation;
        this.options = options;
        this.model = simulation.model();
        this.machines = simulation.machines();
        this.random = random;
        this.targets = new FaultTargets(simulation, options, random);
    }

    /** Returns the number of requests that have succeeded and added or removed a voter. */
    int successes() {
        return successes;
    }

    String lastOutcome() {
        return lastOutcome;
    }

    /** Requests a change of any kind, usually from a leader. It may be invalid or already in effect. */
    void requestAny() {
        SimProcess process = simulation.process(targets.leaderOr(targets.anyPeer()));
        if (process == null || model.voterSets().requests().size() >= REQUESTS_MAX) {
            return;
        }
        SortedSet<PeerId> added = new TreeSet<>();
        SortedSet<PeerId> removed = new TreeSet<>();
        if (unconfirmed != null && random.nextInt(3) == 0) {
            added.addAll(unconfirmed.added());
            removed.addAll(unconfirmed.removed());
        } else if (random.nextInt(6) == 0) {
            for (PeerId id : Layout.upTo(random.nextInt(4) == 0 ? options.peers : options.layout.listening())) {
                (random.nextBoolean() ? added : removed).add(id);
            }
        } else {
            choose(PeerId.of(process.id()), added, removed);
        }
        long wait = random.nextLong(1, 4 * options.timings.followerTimeout().toNanos());
        // Asserting updated settings ends the use of level 1, so leave the upgrade time to proceed node by node.
        boolean upgraded = IntStream.rangeClosed(1, options.peers)
                .allMatch(id -> machines.deployment().level(id) == 2);
        request(process, added, removed, upgraded && random.nextInt(4) > 0, wait);
    }

    /** Requests a change that a healthy cluster must accept. */
    void requestValid(SimProcess leader, long waitNanos) {
        SortedSet<PeerId> added = new TreeSet<>();
        SortedSet<PeerId> removed = new TreeSet<>();
        choose(PeerId.of(leader.id()), added, removed);
        request(leader, added, removed, true, waitNanos);
        // The leader refuses to add a former founder that still runs with the founding list.
        for (PeerId id : added) {
            SimProcess process = simulation.process(id.value());
            if (process != null && process.settings().voters().size() < options.layout.listening()) {
                machines.killIfRunning(process, false);
            }
        }
    }

    /** Chooses to add, remove or replace one or two voters. Half of the removals include the leader. */
    private void choose(PeerId leader, SortedSet<PeerId> added, SortedSet<PeerId> removed) {
        List<PeerId> voters = new ArrayList<>(model.voterSets().committed());
        List<PeerId> others = new ArrayList<>(Layout.upTo(options.layout.listening()));
        others.removeAll(voters);
        int kind = random.nextInt(3);
        int count = random.nextInt(voters.size() == 1 ? 2 : 4) == 0 ? 2 : 1;
        while ((kind != 1 || voters.size() == 1) && added.size() < count && !others.isEmpty()) {
            added.add(others.remove(random.nextInt(others.size())));
        }
        int removals = kind != 0 || added.isEmpty() ? Math.min(count, voters.size() + added.size() - 1) : 0;
        if (voters.size() == 1 && kind == 1) {
            removals = 0;
        }
        if (removals > 0 && random.nextBoolean() && voters.remove(leader)) {
            removed.add(leader);
        }
        while (removed.size() < removals && !voters.isEmpty()) {
            removed.add(voters.remove(random.nextInt(voters.size())));
        }
    }

    private void request(
            SimProcess process, SortedSet<PeerId> added, SortedSet<PeerId> removed, boolean updated, long waitNanos) {
        model.voterSets().forgetLossesOfObservers();
        ModelChange change = model.voterSets().request(process.model(), added, removed);
        if (!model.voterSets().keepMajorities(null)) {
            // No leader can know that a directory is corrupt before it is read.
            model.voterSets().finished(change);
            return;
        }
        if (updated) {
            machines.deployment().updateLists();
        }
        added.forEach(id -> machines.switchOn(id.value()));
        unconfirmed = change;
        Set<PeerId> before = model.voterSets().committed();
        process.changes().submit(change, updated, process.clock() + waitNanos, outcome -> {
            lastOutcome = change + " " + outcome;
            if (!(outcome instanceof ChangeOutcome.Unknown) && change.equals(unconfirmed)) {
                unconfirmed = null;
            }
            if (outcome instanceof ChangeOutcome.Applied) {
                successes += change.applyTo(before).equals(before) ? 0 : 1;
                removed.forEach(id -> maybeSwitchOff(id.value()));
            }
        });
    }

    /** Stops a removed voter at once or soon, or leaves it running as an observer. */
    private void maybeSwitchOff(int id) {
        if (random.nextInt(3) == 0) {
            return;
        }
        boolean wipe = random.nextInt(3) == 0;
        simulation.after(random.nextBoolean() ? 1 : targets.duration(), () -> {
            // Another request may have added it again.
            if (simulation.faultsAreOn() && !model.voterSets().mayVote(model.peer(id))) {
                machines.switchOff(id, wipe);
                simulation.coverage().hit(MembershipEvent.REMOVED_VOTER_STOPPED);
            }
        });
    }
}
