package io.zab.testkit.internal.sim;

import io.zab.FailoverStep;
import io.zab.message.Message;
import io.zab.testkit.internal.disk.SimDisk;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Injects faults at critical moments: at failover steps, at the run's {@link FaultTrigger}, and at the start of a
 * multi-step disk operation. The last two are each enabled in half of the runs. Each fault is a {@link Decision},
 * identified by the process and the number of such moments it has had.
 */
final class TargetedFaults {
    private final SimCluster simulation;
    private final Options options;
    private final DecisionRandom decisionRandom;
    private final FaultTargets targets;
    private final List<Decision> decisions;
    private final NetworkFaults network;
    private final ProtocolFaults protocol;
    private final FaultScheduler scheduler;
    private final Map<String, Integer> decisionCounts = new LinkedHashMap<>();

    TargetedFaults(
            SimCluster simulation,
            Options options,
            DecisionRandom decisionRandom,
            FaultTargets targets,
            List<Decision> decisions,
            NetworkFaults network,
            ProtocolFaults protocol,
            FaultScheduler scheduler) {
        this.simulation = simulation;
        this.options = options;
        this.decisionRandom = decisionRandom;
        this.targets = targets;
        this.decisions = decisions;
        this.network = network;
        this.protocol = protocol;
        this.scheduler = scheduler;
    }

    void atStep(SimProcess process, FailoverStep.Kind kind) {
        String decision = next("p", process);
        if (decisionRandom.nextInt(100) < options.targeted && options.reduction.allows(decision)) {
            int what = decisionRandom.nextInt(options.peers == 1 ? 4 : 6);
            long soon = soon();
            recordFault(process.id(), decision, kind + " " + what);
            injectAtStep(process, what, soon, decision);
        }
    }

    /** Called after the process sends a message. */
    void atMessage(SimProcess from, int to, Message message) {
        FaultTrigger trigger = options.trigger;
        if (trigger != null && trigger.isSent(message)) {
            atTrigger("m", from, to, trigger);
        }
    }

    /** Called after the process takes a marked branch. */
    void atMark(int peer, Enum<?> mark) {
        FaultTrigger trigger = options.trigger;
        SimProcess process = simulation.process(peer);
        if (trigger != null && mark == trigger.at() && process != null) {
            atTrigger("b", process, 0, trigger);
        }
    }

    private void atTrigger(String kind, SimProcess process, int to, FaultTrigger trigger) {
        String decision = next(kind, process);
        int nth = decisionCounts.getOrDefault(kind + process.id() + "." + process.incarnation(), 1);
        boolean injects = decisionRandom.nextInt(100) < trigger.percent()
                || trigger.beginning() != null && decisionRandom.nextInt(nth) == 0;
        if (!injects || !options.reduction.allows(decision)) {
            return;
        }
        int other = options.peers == 1 ? 0 : to == 0 ? targets.otherThan(process.id()) : to;
        FaultTrigger.Beginning beginning = trigger.beginning();
        int what = beginning != null && decisionRandom.nextInt(3) > 0
                ? (beginning.waitsForItsDisk() ? 10 : 9)
                : decisionRandom.nextInt(other == 0 ? 5 : 9);
        long soon = what > 8 || decisionRandom.nextBoolean() ? 1 : soon();
        recordFault(process.id(), decision, trigger.at() + " " + what);
        scheduleNext(soon, decision, () -> injectAtTrigger(process, other, what));
    }

    /** Called before a multi-step disk operation, which may then fail or crash the process part way. */
    void atDisk(int peer, int incarnation, DiskTrigger moment) {
        String decision = next("d", peer, incarnation);
        if (decisionRandom.nextInt(100) >= options.diskTargeted || !options.reduction.allows(decision)) {
            return;
        }
        SimDisk disk = simulation.machines().disk(peer);
        int what = decisionRandom.nextInt(4);
        recordFault(peer, decision, moment + " " + what);
        switch (what) {
            case 0 -> disk.failNextSync();
            case 1 -> disk.failNextTransfer();
            default -> disk.crashAtOperation(1 + decisionRandom.nextInt(moment.operations()));
        }
    }

    private String next(String kind, SimProcess process) {
        return next(kind, process.id(), process.incarnation());
    }

    /** Returns the id of the next decision of this kind for the process, and switches to its random source. */
    private String next(String kind, int peer, int incarnation) {
        String name = kind + peer + "." + incarnation;
        String decision = name + "." + decisionCounts.merge(name, 1, Integer::sum);
        decisionRandom.select(decision);
        return decision;
    }

    private long soon() {
        return decisionRandom.nextLong(1, 4 * (options.netNanos + options.syncNanos));
    }

    private void recordFault(int peer, String decision, String what) {
        decisions.add(new Decision(decision, what));
        simulation.coverage().countTargeted();
        simulation.note(peer, "TARGET", decision + " " + what, what.hashCode());
    }

    private void injectAtStep(SimProcess process, int what, long soon, String decision) {
        Machines machines = simulation.machines();
        int id = process.id();
        switch (what) {
            case 0 -> machines.disk(id).crashAtOperation(1 + decisionRandom.nextInt(6));
            case 1 -> scheduleNext(soon, decision, () -> machines.killIfRunning(process, true));
            case 2 -> scheduleNext(soon, decision, () -> machines.killIfRunning(process, false));
            case 3 -> scheduleNext(soon, decision, () -> protocol.forceLeader(targets.anyPeer()));
            case 4 ->
                scheduleNext(
                        soon, decision, () -> simulation.network().breakLink(id, targets.otherThan(id), "targeted"));
            default -> scheduleNext(soon, decision, () -> network.cut(id, targets.otherThan(id)));
        }
    }

    private void injectAtTrigger(SimProcess process, int other, int what) {
        Machines machines = simulation.machines();
        int id = process.id();
        switch (what) {
            case 0 -> machines.killIfRunning(process, true);
            case 1 -> machines.killIfRunning(process, false);
            case 2 -> machines.disk(id).crashAtOperation(1 + decisionRandom.nextInt(3));
            case 3 -> machines.pause(id, targets.duration());
            case 4 -> kill(targets.leaderOr(id), decisionRandom);
            case 5 -> kill(other, decisionRandom);
            case 6 -> simulation.network().breakLink(id, other, "targeted");
            case 7 -> simulation.network().block(id, other, true);
            case 8 -> network.cut(id, other);
            case 9 -> isolate(id);
            default -> stallAndReconnect(id);
        }
    }

    /** Isolates the peer, so that its procedure stays unfinished while the others continue without it. */
    private void isolate(int id) {
        network.heal();
        network.isolate(id);
        scheduler.suppressAll(
                decisionRandom.nextLong(1, 4 * options.timings.followerTimeout().toNanos()));
    }

    /** Stalls the peer's disk in mid-procedure and forces all other peers to reconnect. */
    private void stallAndReconnect(int id) {
        simulation.machines().stallDisk(id, 2 * targets.duration());
        for (int other = 1; other <= options.peers; other++) {
            if (other != id) {
                simulation.network().breakLink(id, other, "targeted");
            }
        }
    }

    private void kill(int id, RandomGenerator random) {
        SimProcess process = simulation.process(id);
        if (process != null) {
            simulation.machines().killIfRunning(process, random.nextBoolean());
        }
    }

    private void scheduleNext(long nanos, String decision, Runnable fault) {
        scheduler.after(nanos, () -> {
            decisionRandom.select(decision + " later");
            fault.run();
        });
    }
}
