package io.zab.testkit.internal.sim;

import io.zab.testkit.internal.disk.SimDisk;
import io.zab.testkit.internal.model.ModelPeer;
import io.zab.testkit.sim.Fault;
import java.util.random.RandomGenerator;

/** Injects faults into a machine's process, power supply, clock and disk. */
final class MachineFaults {
    private final SimCluster simulation;
    private final Options options;
    private final FaultTargets targets;
    private final RandomGenerator random;
    private final ProtocolFaults protocol;
    private final FaultScheduler scheduler;
    private final CorruptionFault corruption;
    private final ClockFault clock;

    MachineFaults(
            SimCluster simulation,
            Options options,
            FaultTargets targets,
            RandomGenerator random,
            ProtocolFaults protocol,
            FaultScheduler scheduler) {
        this.protocol = protocol;
        this.scheduler = scheduler;
        this.simulation = simulation;
        this.options = options;
        this.targets = targets;
        this.random = random;
        this.corruption = new CorruptionFault(simulation, options, targets, random);
        this.clock = new ClockFault(simulation, targets, random);
    }

    /** Injects a fault and returns whether it had an effect. */
    boolean inject(Fault fault, int id) {
        Machines machines = simulation.machines();
        boolean running = machines.process(id) != null;
        switch (fault) {
            case KILL -> kill(id, false);
            case POWER_LOSS -> kill(id, true);
            case OUTAGE -> outage(id);
            case POWER_LOSS_OF_ALL -> {
                for (int each = 1; each <= options.peers; each++) {
                    kill(each, true);
                }
            }
            case CRASH_AT_DISK_OPERATION ->
                machines.disk(id).crashAtOperation(1 + random.nextInt(random.nextBoolean() ? 4 : 40));
            case SYNC_FAILURE -> {
                if (running) {
                    machines.disk(id).failNextSync();
                }
                return running;
            }
            case EMPTY_DIRECTORY -> {
                return emptyDirectory(id);
            }
            case DAMAGE -> {
                return corruption.inject(id);
            }
            case DISK_FULL -> fill(targets.leaderOr(id));
            case NO_DESCRIPTORS -> exhaustDescriptors(id);
            case IO_ERROR -> machines.disk(id).failNextTransfer();
            case SLOW_APPLY -> stallApply(targets.leaderOr(id));
            case APPLY_FAILURE -> {
                SimProcess process = machines.process(id);
                if (process != null) {
                    process.failApply(1 + random.nextInt(random.nextBoolean() ? 3 : 30));
                }
                return running;
            }
            case CLOCK -> clock.inject(id);
            case PAUSE -> machines.pause(id, targets.duration());
            case DISK_STALL -> machines.stallDisk(targets.leaderOr(id), 2 * targets.duration());
            default -> throw new IllegalArgumentException("not a machine fault: " + fault);
        }
        return true;
    }

    private void kill(int id, boolean power) {
        simulation.machines().kill(id, power, false);
        simulation.machines().restartLater(id, targets.duration());
    }

    /** Keeps the peer down while the others continue, so that their logs may no longer hold the records it needs. */
    private void outage(int id) {
        long away = random.nextLong(1, 3 * options.timings.followerTimeout().toNanos());
        simulation.machines().kill(id, random.nextBoolean(), false);
        simulation.machines().restartLater(id, away);
        scheduler.suppressUntargeted(away);
        scheduler.after(away / 2, () -> protocol.burstAtTheLeader(away));
    }

    /** Some stalls outlast the limit at which a leader gives way. Timed faults then pause, or they would depose it first. */
    private void stallApply(int id) {
        long nanos = 3 * targets.duration();
        if (random.nextInt(6) == 0) {
            long limit = options.timings.applyStall().toNanos();
            nanos = random.nextLong(limit + limit / 3, 2 * limit);
            scheduler.suppressUntargeted(limit);
        }
        simulation.machines().stallApply(id, nanos);
    }

    /** Limits the disk's free space for a while, so that writes fail immediately or soon. */
    private void fill(int id) {
        SimDisk disk = simulation.machines().disk(id);
        int freeBytes = random.nextInt(random.nextBoolean() ? 500 : 20_000);
        boolean atSync = random.nextBoolean();
        simulation.note(
                id,
                "disk",
                "has free space for " + freeBytes + " bytes" + (atSync ? ", reported at a sync" : ""),
                freeBytes);
        disk.fill(freeBytes, atSync);
        simulation.after(3 * targets.duration(), disk::makeRoom);
    }

    /** Exhausts the machine's file descriptors for a while. */
    private void exhaustDescriptors(int id) {
        SimDisk disk = simulation.machines().disk(id);
        simulation.note(id, "disk", "has no file descriptors", 1);
        disk.mayOpen(false);
        simulation.after(3 * targets.duration(), () -> disk.mayOpen(true));
    }

    /**
     * Wipes a directory if the cluster can tolerate it. Often picks a peer that has already lost one and is still a
     * learner.
     */
    private boolean emptyDirectory(int preferred) {
        ModelPeer victim = simulation.model().peer(preferred);
        if (random.nextBoolean()) {
            for (ModelPeer peer : simulation.model().peers()) {
                victim = peer.impaired() ? peer : victim;
            }
        }
        if (simulation.model().mayForget(victim)) {
            simulation.machines().kill(victim.id(), random.nextBoolean(), true);
            long down = targets.duration();
            simulation.machines().restartLater(victim.id(), down);
            long back = down + random.nextLong(1, options.linkedNanos());
            FaultTrigger.Beginning targetedAt = options.trigger == null ? null : options.trigger.beginning();
            if (random.nextInt(4) == 0 || targetedAt == FaultTrigger.Beginning.DISCOVERY) {
                // Make it try to lead although it is no longer a voting member.
                int id = victim.id();
                scheduler.after(back, () -> protocol.forceLeaderOnAll(id));
                scheduler.suppressUntargeted(back);
            } else if (targetedAt == FaultTrigger.Beginning.PROMOTION) {
                scheduler.suppressUntargeted(
                        back + 2 * options.timings.followerTimeout().toNanos());
            }
            return true;
        }
        return false;
    }
}
