package io.zab.testkit.sim;

import io.zab.FailoverStep;
import io.zab.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Schedules faults at random times and at critical moments. Each fault is a {@link Decision} with its own random
 * source, so a {@link Reduction} can omit it without changing the others.
 */
final class Faults implements Later {
    private final Simulation simulation;
    private final Options options;
    private final SplittableRandom times;
    private final Dice dice;
    private final List<Decision> decisions = new ArrayList<>();
    private final Victims victims;
    private final MachineFaults machines;
    private final NetworkFaults network;
    private final ProtocolFaults protocol;
    private final RollBackFault rollBack;
    private final AimedFaults aimed;
    private final int total;
    private int timed;
    private boolean on = true;
    private long calmUntil;
    private long inWaitUntil;

    Faults(Simulation simulation, Options options) {
        this.simulation = simulation;
        this.options = options;
        this.times = Randoms.of(options.seed, "fault times");
        this.dice = new Dice(options.seed);
        this.victims = new Victims(simulation, options, dice);
        this.network = new NetworkFaults(simulation, options, victims, dice, this);
        this.protocol = new ProtocolFaults(simulation, options, victims, dice);
        this.machines = new MachineFaults(simulation, options, victims, dice, protocol, this);
        this.rollBack = new RollBackFault(simulation, options, victims, dice, protocol, this);
        this.aimed = new AimedFaults(simulation, options, dice, victims, decisions, network, protocol, this);
        int sum = 0;
        for (int weight : options.faultWeights) {
            sum += weight;
        }
        this.total = sum;
    }

    void start() {
        later();
    }

    void stop() {
        on = false;
    }

    /** May request one last leadership transfer after healing, possibly to a peer that will never catch up. */
    void lastWish() {
        String id = "h";
        dice.take(id);
        boolean wished = dice.nextInt(4) == 0 && options.faultWeights[Fault.HAND_OVER.ordinal()] > 0;
        if (wished && options.peers > 1 && options.reduction.allows(id)) {
            decisions.add(new Decision(id, Fault.HAND_OVER.toString()));
            protocol.strike(Fault.HAND_OVER, victims.anyPeer());
        }
    }

    private void later() {
        simulation.after(times.nextLong(1, 2 * options.faultNanos), () -> {
            if (on) {
                timed++;
                rollBack.timePasses();
                if (mayStrike() && simulation.now() >= inWaitUntil) {
                    strike();
                }
                later();
            }
        });
    }

    /** Whether faults are still being injected. */
    boolean areOn() {
        return on;
    }

    /** Returns the faults injected so far, in order. */
    List<Decision> decisions() {
        return decisions;
    }

    private void strike() {
        String id = "t" + timed;
        dice.take(id);
        Fault fault = anyFault();
        if (options.reduction.allows(id) && !options.reduction.without().contains(fault)) {
            decisions.add(new Decision(id, fault.toString()));
            simulation.note(0, "FAULT", id + " " + fault, fault.ordinal());
            if (strike(fault, victims.anyPeer())) {
                simulation.coverage().hit(fault);
            }
        }
    }

    private Fault anyFault() {
        int at = dice.nextInt(total);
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
    private boolean strike(Fault fault, int id) {
        return switch (fault) {
            case KILL, POWER_LOSS, POWER_LOSS_OF_ALL, PAUSE, OUTAGE -> machines.strike(fault, id);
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
                    APPLY_FAILURE -> machines.strike(fault, id);
            case ROLL_BACK -> rollBack.strike(id);
            case BREAK_LINK, PARTITION, ONE_WAY, ISOLATE, HEAL, DELAY_SPIKE, SLOW_LINK, SWIZZLE, LINK_GRAPH, FLAP ->
                network.strike(fault, id);
            case COUP, FOLLOW_ANYBODY, HAND_OVER, CLOSE, BURST -> protocol.strike(fault, id);
        };
    }

    /** Called at each failover step. */
    void atStep(SimProcess process, FailoverStep.Kind kind) {
        if (mayStrike() && simulation.now() >= inWaitUntil) {
            aimed.atStep(process, kind);
        }
    }

    /** Called after a process sends a message. */
    void atMessage(SimProcess from, int to, Message message) {
        if (options.aim != null && mayStrike()) {
            aimed.atMessage(from, to, message);
        }
    }

    /** Called after a process takes a marked branch. */
    void atMark(int peer, Enum<?> mark) {
        if (options.aim != null && mayStrike()) {
            aimed.atMark(peer, mark);
        }
    }

    /** Called before a disk operation. */
    void atDisk(int peer, int life, @Nullable DiskMoment moment) {
        if (moment != null && moment == options.diskMoment && mayStrike()) {
            aimed.atDisk(peer, life, moment);
        }
    }

    /** Bootstrap needs all voters at once, so most runs inject no faults until it completes. */
    private boolean mayStrike() {
        return on
                && simulation.now() >= calmUntil
                && (options.faultsWhileForming || simulation.model().committed().sealed());
    }

    /** Heals the network and suspends the timed faults. Aimed faults continue. */
    void pauseTimedFaults(long nanos) {
        network.heal();
        lieInWait(nanos);
    }

    @Override
    public void calm(long nanos) {
        calmUntil = simulation.now() + nanos;
    }

    @Override
    public void lieInWait(long nanos) {
        inWaitUntil = simulation.now() + nanos;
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
