package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.message.BootId;
import io.zab.protocol.PeerSettings;
import io.zab.protocol.ondisk.WrongDatabaseException;
import io.zab.storage.Inspection;
import io.zab.storage.Store;
import io.zab.testkit.internal.disk.SimDisk;
import io.zab.testkit.internal.disk.SimulatedCrash;
import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.model.Violation;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The machines of a cluster. Each has a disk and a clock, and runs one process at a time. */
final class Machines {
    private final SimCluster simulation;
    private final Options options;
    private final Model model;
    private final SplittableRandom random;
    private final SplittableRandom identities;
    private final Machine[] machines;
    private final CrashTrials trials;
    private final StartTrials starts;
    private final Deployment deployment;
    private final @Nullable SimDatabases databases;

    /** Work deferred by a pause or a stall. */
    private record Parked(SimProcess process, Environment.Work work, Runnable action) {}

    /** The state of one peer that outlives its processes. */
    private static final class Machine {
        private final int id;
        private final SimDisk disk;
        private final SimClock clock;
        private @Nullable SimProcess process;
        private final Deque<Parked> parked = new ArrayDeque<>();
        private int incarnations;
        private DurabilityProof proof = DurabilityProof.NONE;
        private boolean restartPlanned;
        private boolean staysDown;
        private long pausedUntil;
        private long stalledUntil;
        private long applyStalledUntil;
        private long applyBusyUntil;

        Machine(int id, SimDisk disk, SimClock clock) {
            this.id = id;
            this.disk = disk;
            this.clock = clock;
        }
    }

    /** @param random the source of delays */
    Machines(SimCluster simulation, Options options, Model model, SplittableRandom random) {
        this.simulation = simulation;
        this.options = options;
        this.model = model;
        this.random = random;
        this.identities = Randoms.of(options.seed, "identities");
        this.machines = new Machine[options.peers + 1];
        this.trials = new CrashTrials(options, model);
        this.starts = new StartTrials(options);
        this.deployment = new Deployment(options, model);
        this.databases = options.databases ? new SimDatabases(simulation, options) : null;
        SplittableRandom clocks = Randoms.of(options.seed, "clocks");
        for (int id = 1; id <= options.peers; id++) {
            int usual = 1000 + (options.clockDrift == 0 ? 0 : clocks.nextInt(-options.clockDrift, options.clockDrift));
            machines[id] = new Machine(
                    id,
                    new SimDisk("disk" + id, Randoms.of(options.seed, "disk" + id)),
                    new SimClock(clocks.nextLong(), usual));
            int peer = id;
            machines[id].disk.tellMarks(mark -> simulation.mark(peer, mark));
            machines[id].disk.tellChanges(what -> trials.changes(peer, disk(peer), what));
        }
    }

    @Nullable
    SimProcess process(int id) {
        return machines[id].process;
    }

    SimDisk disk(int id) {
        return machines[id].disk;
    }

    /** Returns a lower bound on what this peer's directory proves to be durable. */
    DurabilityProof proof(int id) {
        SimProcess process = machines[id].process;
        return process == null ? machines[id].proof : process.proof();
    }

    /** Returns a classifier for corruptions of this peer's disk in its current state. */
    CorruptionClassifier classifier(int id) {
        return new CorruptionClassifier(
                disk(id),
                PeerId.of(id),
                options.segmentBytes,
                proof(id),
                (found, content) -> process(id) == null && model.isLeftByCrash(model.peer(id), found, content));
    }

    SimClock clock(int id) {
        return machines[id].clock;
    }

    /** Returns the crash trials, which run on copies of the disks. */
    CrashTrials trials() {
        return trials;
    }

    Deployment deployment() {
        return deployment;
    }

    // ---- Starting

    void startAll() {
        for (int id = 1; id <= options.peers; id++) {
            Machine machine = machines[id];
            simulation.after(random.nextLong(1, 50_000_000), () -> start(machine));
        }
    }

    /** Starts the peer after {@code nanos} if it is down. Does nothing if a start is already scheduled. */
    void restartLater(int id, long nanos) {
        Machine machine = machines[id];
        if (!machine.restartPlanned) {
            machine.restartPlanned = true;
            simulation.after(nanos, () -> start(machine));
        }
    }

    private void restartSoon(int id) {
        restartLater(id, random.nextLong(1, 2 * options.timings.heartbeat().toNanos()));
    }

    private void start(Machine machine) {
        machine.restartPlanned = false;
        if (machine.process != null || machine.staysDown) {
            return;
        }
        if (machine.stalledUntil > simulation.now()) {
            restartLater(machine.id, machine.stalledUntil - simulation.now()); // wait for the disk
            return;
        }
        machine.incarnations++;
        boolean wasRolledBack = model.peer(machine.id).rolledBack();
        SplittableRandom own = Randoms.of(options.seed, "peer" + machine.id + "life" + machine.incarnations);
        simulation.beforeOpen(machine.id, machine.incarnations);
        try {
            SimStorageThread storageThread = new SimStorageThread(simulation);
            Store store = SimDirectories.open(
                    machine.disk,
                    PeerId.of(machine.id),
                    options.segmentBytes,
                    Randoms.of(options.seed, "storage" + machine.id + "life" + machine.incarnations),
                    storageThread);
            BootId boot = new BootId(new UUID(identities.nextLong(), identities.nextLong()));
            PeerSettings settings = deployment.settings(machine.id, boot, store.recovered());
            SimMounts mounts = databases == null ? null : databases.open(machine.id, machine.incarnations, store);
            SplittableRandom choices = Randoms.of(options.seed, "driver" + machine.id + "life" + machine.incarnations);
            var health = new SimHealth(simulation, settings.timings(), mounts != null && mounts.hasDatabase(), choices);
            SimProcess process = new SimProcess(
                    simulation,
                    machine.id,
                    settings,
                    machine.incarnations,
                    store,
                    own,
                    mounts,
                    health,
                    options.transfersOnPoorLinks,
                    options.waitsForSlowNodes,
                    () -> choices.nextInt(4) > 0);
            if (choices.nextInt(4) == 0 && !options.loaded) {
                long nanos =
                        choices.nextInt(5, 10) * options.timings.heartbeat().toNanos();
                process.input(watched -> watched.peer().limitLeaderSilence(nanos));
            }
            process.useStorageThread(storageThread);
            starts.maybeRun(machine.disk, PeerId.of(machine.id));
            machine.process = process;
            if (wasRolledBack && !process.model().rolledBack()) {
                simulation.coverage().hit(RollbackEvent.QUARANTINED);
            }
            if (process.model().corrupt() && Inspection.of(machine.disk).isSound()) {
                model.foundIntact(process.model());
            }
            simulation.note(
                    machine.id,
                    "starts",
                    store.recovered().range() + " " + store.recovered().promise(),
                    machine.incarnations);
            process.startClient(simulation);
            process.start();
        } catch (SimulatedCrash crash) {
            simulation.note(machine.id, "crashes while it starts", String.valueOf(crash.getMessage()), 2);
            startFailed(machine);
        } catch (IOException | RuntimeException e) {
            if (String.valueOf(e).contains(SimDisk.FAILURE)) {
                simulation.note(machine.id, "cannot start", e.toString(), 2);
                startFailed(machine);
                return;
            }
            if (e instanceof WrongDatabaseException && model.peer(machine.id).corrupt()) {
                // The corruption has cost the log records that the database holds. The operator empties the directory.
                simulation.coverage().hit(DatabaseEvent.REFUSED_AFTER_CORRUPTION);
                kill(machine.id, false, true);
                restartSoon(machine.id);
                return;
            }
            Violation violation = Violation.of("Recovery", "peer %d cannot open its directory: %s", machine.id, e);
            violation.initCause(e);
            throw violation;
        }
    }

    /** Handles a process that failed during startup, and schedules another attempt. */
    private void startFailed(Machine machine) {
        model.crashed(model.peer(machine.id));
        machine.proof = machine.proof.onceOpened();
        down(machine, random.nextBoolean());
        restartLater(machine.id, 1 + random.nextLong(options.timings.heartbeat().toNanos()));
    }

    /** Kills the process, and starts none until the machine is switched on or healed. */
    void switchOff(int id, boolean wipe) {
        machines[id].staysDown = true;
        kill(id, false, wipe);
    }

    void switchOn(int id) {
        if (machines[id].staysDown) {
            machines[id].staysDown = false;
            restartSoon(id);
        }
    }

    // ---- Faults

    void pause(int id, long nanos) {
        Machine machine = machines[id];
        machine.pausedUntil = simulation.now() + nanos;
        simulation.at(machine.pausedUntil, () -> resume(machine));
    }

    void stallDisk(int id, long nanos) {
        Machine machine = machines[id];
        machine.stalledUntil = simulation.now() + nanos;
        simulation.at(machine.stalledUntil, () -> resume(machine));
    }

    /** Stalls the apply thread only. */
    void stallApply(int id, long nanos) {
        Machine machine = machines[id];
        machine.applyStalledUntil = Math.max(machine.applyStalledUntil, simulation.now() + nanos);
        simulation.note(id, "applies nothing for", nanos / 1000 + " us", nanos);
        simulation.at(machine.applyStalledUntil, () -> resume(machine));
    }

    long applyStallNanos(int id) {
        return Math.max(0, machines[id].applyStalledUntil - simulation.now());
    }

    /** Adds work to the apply thread, which takes its next batch or read only afterwards. */
    void occupyApply(int id, long nanos) {
        Machine machine = machines[id];
        boolean idle = !isApplyBusy(id);
        machine.applyBusyUntil = Math.max(machine.applyBusyUntil, simulation.now()) + nanos;
        if (idle) {
            resumeWhenIdle(machine);
        }
    }

    private void resumeWhenIdle(Machine machine) {
        if (isApplyBusy(machine.id)) {
            simulation.at(machine.applyBusyUntil, () -> resumeWhenIdle(machine));
        } else {
            resume(machine);
        }
    }

    boolean isApplyBusy(int id) {
        return machines[id].applyBusyUntil > simulation.now();
    }

    /** Whether the whole process is paused. */
    boolean isPaused(int id) {
        return machines[id].pausedUntil > simulation.now();
    }

    /** Returns whether the work may run now. If a pause or stall prevents it, defers {@code action}. */
    boolean mayRun(SimProcess process, Environment.Work work, Runnable action) {
        Machine machine = machines[process.id()];
        if (!isBlocked(machine, work)) {
            return true;
        }
        machine.parked.add(new Parked(process, work, action));
        return false;
    }

    private boolean isBlocked(Machine machine, Environment.Work work) {
        long until = switch (work) {
            case LOG_READ, LOG_WRITE, LOG_SYNC, PROVE, SNAPSHOT -> machine.stalledUntil;
            case APPLY -> Math.max(machine.applyStalledUntil, machine.applyBusyUntil);
            default -> 0;
        };
        return machine.pausedUntil > simulation.now() || until > simulation.now();
    }

    private void resume(Machine machine) {
        List<Parked> parked = List.copyOf(machine.parked);
        machine.parked.clear();
        parked.forEach(one -> simulation.whenRunnable(one.process, one.work, one.action));
    }

    void kill(int id, boolean power, boolean wipe) {
        Machine machine = machines[id];
        simulation.note(id, power ? "loses power" : "is killed", wipe ? "and its directory" : "", 3);
        down(machine, power);
        if (wipe) {
            machine.disk.wipe();
            model.wiped(model.peer(id));
        }
    }

    /** Kills the process and replaces its directory with {@code image}. */
    void rollBack(int id, SimDisk image) {
        kill(id, false, false);
        machines[id].disk.become(image);
    }

    /** Kills this process and schedules a restart, unless it has already ended. */
    void killIfRunning(SimProcess process, boolean power) {
        if (!process.dead()) {
            kill(process.id(), power, false);
            restartSoon(process.id());
        }
    }

    private void down(Machine machine, boolean power) {
        SimProcess process = machine.process;
        if (process != null) {
            machine.process = null;
            machine.proof = process.proof();
            process.die();
            model.crashed(process.model());
            simulation.network().processGone(machine.id, power && random.nextBoolean());
        }
        if (power) {
            machine.disk.powerLoss();
        } else {
            machine.disk.processCrash();
        }
    }

    /** Clears all faults of the machine, and starts a process if none is running. */
    void heal(int id) {
        Machine machine = machines[id];
        machine.disk.crashNever();
        machine.disk.makeRoom();
        machine.disk.mayOpen(true);
        machine.pausedUntil = 0;
        machine.stalledUntil = 0;
        machine.applyStalledUntil = 0;
        machine.staysDown = false;
        machine.clock.resetRate(simulation.now());
        resume(machine);
        if (machine.process == null) {
            simulation.after(random.nextLong(1, options.timings.heartbeat().toNanos()), () -> start(machine));
        }
    }

    /** Kills the process without restarting it. */
    void killForEver(int id, boolean power) {
        machines[id].staysDown = true;
        kill(id, power, false);
    }

    // ---- Processes that end by themselves

    void crashed(SimProcess process, String where) {
        if (!process.dead()) {
            simulation.note(process.id(), "crashes", where, 4);
            down(machines[process.id()], random.nextBoolean());
            restartSoon(process.id());
        }
    }

    void closed(SimProcess process) {
        SimClients clients = process.clients();
        if (clients.outstanding()
                        + clients.unanswered()
                        + clients.openReads()
                        + process.changes().unanswered()
                > 0) {
            throw Violation.of(
                    "L2", "%s closed with an unfinished request, read, change or leadership transfer", process.model());
        }
        simulation.note(process.id(), "is closed", "", 5);
        down(machines[process.id()], false);
        restartSoon(process.id());
    }

    void failed(SimProcess process, String why) {
        if (!why.contains(SimDisk.FAILURE) && !process.model().corrupt()) {
            throw Violation.of("Storage", "%s failed without an injected fault: %s", process.model(), why);
        }
        if (!process.dead()) {
            down(machines[process.id()], false);
            restartSoon(process.id());
        }
    }
}
