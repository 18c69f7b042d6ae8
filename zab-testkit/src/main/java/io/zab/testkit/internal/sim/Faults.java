package io.zab.testkit.internal.sim;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.testkit.sim.Fault;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Schedules faults at random times and at critical moments. Each fault is a {@link Decision} with its own random
 * source, so a {@link Reduction} can omit it without changing the others.
 */
final class Faults implements FaultScheduler {
    private final SimCluster simulation;
    private final Options options;
    private final SplittableRandom times;
    private final DecisionRandom decisionRandom;
    private final List<Decision> decisions = new ArrayList<>();
    private final FaultTargets targets;
    private final MachineFaults machines;
    private final NetworkFaults network;
    private final ProtocolFaults protocol;
    private final RollbackFault rollBack;
    private final LostFilesFault lostFiles;
    private final TargetedFaults targeted;
    private final int total;
    private int timed;
    private boolean on = true;
    private long quietUntil;
    private long onlyTargetedUntil;

    Faults(SimCluster simulation, Options options) {
        this.simulation = simulation;
        this.options = options;
        this.times = Randoms.of(options.seed, "fault times");
        this.decisionRandom = new DecisionRandom(options.seed);
        this.targets = new FaultTargets(simulation, options, decisionRandom);
        this.network = new NetworkFaults(simulation, options, targets, decisionRandom, this);
        this.protocol = new ProtocolFaults(simulation, options, targets, decisionRandom);
        this.machines = new MachineFaults(simulation, options, targets, decisionRandom, protocol, this);
        this.rollBack = new RollbackFault(simulation, options, targets, decisionRandom, protocol, this);
        this.lostFiles = new LostFilesFault(simulation, options, targets, decisionRandom, decisions);
        this.targeted =
                new TargetedFaults(simulation, options, decisionRandom, targets, decisions, network, protocol, this);
        int sum = 0;
        for (int weight : options.faultWeights) {
            sum += weight;
        }
        this.total = sum;
    }

    void start() {
        scheduleNext();
    }

    void stop() {
        on = false;
    }

    /** May request one last leadership transfer after healing, possibly to a peer that will never catch up. */
    void maybeRequestLastTransfer() {
        String id = "h";
        decisionRandom.select(id);
        boolean transfers = decisionRandom.nextInt(4) == 0 && options.faultWeights[Fault.HAND_OVER.ordinal()] > 0;
        if (transfers && options.peers > 1 && options.reduction.allows(id)) {
            decisions.add(new Decision(id, Fault.HAND_OVER.toString()));
            protocol.inject(Fault.HAND_OVER, targets.anyPeer());
        }
    }

    private void scheduleNext() {
        simulation.after(times.nextLong(1, 2 * options.faultNanos), () -> {
            if (on) {
                timed++;
                rollBack.maybeCopy();
                if (mayInject() && simulation.now() >= onlyTargetedUntil) {
                    lostFiles.maybeInject("f" + timed);
                    inject();
                }
                scheduleNext();
            }
        });
    }

    /** Whether faults are still being injected. */
    boolean areOn() {
        return on;
    }

    /** Returns the leaders whose writes the peers must refuse now. */
    Set<PeerId> refusedLeaders() {
        return on ? lostFiles.leaders() : Collections.emptySet();
    }

    /** Returns the faults injected so far, in order. */
    List<Decision> decisions() {
        return decisions;
    }

    private void inject() {
        String id = "t" + timed;
        decisionRandom.select(id);
        Fault fault = anyFault();
        if (options.reduction.allows(id) && !options.reduction.without().contains(fault)) {
            decisions.add(new Decision(id, fault.toString()));
            simulation.note(0, "FAULT", id + " " + fault, fault.ordinal());
            if (inject(fault, targets.anyPeer())) {
                simulation.coverage().hit(fault);
            }
        }
    }

    private Fault anyFault() {
        int at = decisionRandom.nextInt(total);
        for (Fault fault : Fault.values()) {
            at -= options.faultWeights[fault.ordinal()];
            if (at < 0) {
                return fault;
            }
        }
        throw new IllegalStateException("the fault weights do not add up to their total");
    }

    /**
     * Injects a fault and returns whether it had an effect. Its target may already be down, or be needed for a quorum.
     */
    private boolean inject(Fault fault, int id) {
        return switch (fault) {
            case KILL, POWER_LOSS, POWER_LOSS_OF_ALL, PAUSE, OUTAGE -> machines.inject(fault, id);
            case CRASH_AT_DISK_OPERATION,
                    SYNC_FAILURE,
                    EMPTY_DIRECTORY,
                    DISK_STALL,
                    DAMAGE,
                    CLOCK,
                    DISK_FULL,
                    IO_ERROR,
                    NO_DESCRIPTORS,
                    SLOW_APPLY,
                    APPLY_FAILURE -> machines.inject(fault, id);
            case ROLL_BACK -> rollBack.inject(id);
            case BREAK_LINK, PARTITION, ONE_WAY, ISOLATE, HEAL, DELAY_SPIKE, SLOW_LINK, SWIZZLE, LINK_GRAPH, FLAP ->
                network.inject(fault, id);
            case COUP, FOLLOW_ANYBODY, HAND_OVER, CLOSE, BURST -> protocol.inject(fault, id);
        };
    }

    /** Called at each failover step. */
    void atStep(SimProcess process, FailoverStep.Kind kind) {
        if (mayInject() && simulation.now() >= onlyTargetedUntil) {
            targeted.atStep(process, kind);
        }
    }

    /** Called after a process sends a message. */
    void atMessage(SimProcess from, int to, Message message) {
        if (options.trigger != null && mayInject()) {
            targeted.atMessage(from, to, message);
        }
    }

    /** Called after a process takes a marked branch. */
    void atMark(int peer, Enum<?> mark) {
        if (options.trigger != null && mayInject()) {
            targeted.atMark(peer, mark);
        }
    }

    /** Called before a disk operation. */
    void atDisk(int peer, int incarnation, @Nullable DiskTrigger moment) {
        if (moment != null && moment == options.diskTrigger && mayInject()) {
            targeted.atDisk(peer, incarnation, moment);
        }
    }

    /** Bootstrap needs all voters at once, so most runs inject no faults until it completes. */
    private boolean mayInject() {
        return on
                && simulation.now() >= quietUntil
                && (options.faultsDuringBootstrap
                        || simulation.model().committed().sealed());
    }

    /** Heals the network and suspends the timed faults. Targeted faults continue. */
    void pauseTimedFaults(long nanos) {
        network.heal();
        suppressUntargeted(nanos);
    }

    @Override
    public void suppressAll(long nanos) {
        quietUntil = simulation.now() + nanos;
    }

    @Override
    public void suppressUntargeted(long nanos) {
        onlyTargetedUntil = simulation.now() + nanos;
    }

    @Override
    public void after(long nanos, Runnable fault) {
        simulation.after(nanos, () -> {
            if (on) {
                fault.run();
            }
        });
    }
}
