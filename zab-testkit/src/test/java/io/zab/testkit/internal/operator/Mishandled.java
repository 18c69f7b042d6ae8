package io.zab.testkit.internal.operator;

import io.zab.Role;
import io.zab.testkit.internal.model.Violation;
import io.zab.testkit.internal.sim.Randoms;
import java.io.IOException;
import java.io.PrintStream;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * One run with unlimited operator errors. Directories are deleted or restored from backups of any age while other peers
 * run, a clone starts next to its original, and peers get wrong peer lists.
 *
 * <p>Acknowledged records may be lost. The run checks that histories never mix, that the per-peer invariants hold, that
 * nothing throws, and that the cluster stops starting new epochs once it is left alone.
 */
public final class Mishandled {
    private static final int ROUNDS = 1000;
    /** Most runs inject no errors for this many rounds, because a cluster that never bootstraps tests little. */
    private static final int BOOTSTRAP_ROUNDS = 120;
    /** Ten follower timeouts. */
    private static final int QUIET_ROUNDS = 500;
    /** The number of quiet periods that may still see a new epoch. */
    private static final int QUIET_PERIODS_MAX = 12;

    /**
     * An operator error or fault. It has a maximum rate per 1,000 rounds, and is enabled in one of {@code seeds} seeds
     * (by default two).
     */
    enum FaultKind {
        CRASH(20),
        ROLL_BACK(30),
        ROLL_BACK_ALL(8),
        WIPE(15),
        WIPE_ALL(4),
        CLONE(15),
        BREAK_LINK(150),
        PARTITION(30),
        FORCE_LEADER(50),
        CLOSE(40),
        SLOW_SYNC(900),
        DISK_STALL(20),
        SLOW_DISCOVERY(40),
        SPLIT_BRAIN(10),
        TRANSFER_AND_CLOSE(20, 4),
        MOVE(10, 4),
        ROLL_BACK_ACCEPTED_EPOCH(30, 4),
        DELAY_SNAPSHOTS(200, 4),
        // Rare, because directories that are always corrupt or refused test little else.
        IGNORED_SYNCS(40, 8),
        OTHER_PEER_LIST(20, 8);

        final int countMax;
        final int seeds;

        FaultKind(int countMax) {
            this(countMax, 2);
        }

        FaultKind(int countMax, int seeds) {
            this.countMax = countMax;
            this.seeds = seeds;
        }

        /** Whether the error has no immediate effect, and is therefore allowed during bootstrap. */
        boolean isSilent() {
            return this == DELAY_SNAPSHOTS || this == IGNORED_SYNCS;
        }
    }

    private final SplittableRandom random;
    private final RunTrace runTrace;
    private final RoundCluster rounds;
    private final int size;
    private final Map<FaultKind, Integer> permille = new EnumMap<>(FaultKind.class);
    /** Two machines can connect if their bit masks overlap. */
    private final Map<StoredPeer, Integer> sides = new LinkedHashMap<>();
    /** A missing link is established in one of this many rounds. */
    private final int dialling;

    /**
     * Creates a run, which is determined by its seed.
     *
     * @param trace receives every event; may be null
     */
    public Mishandled(long seed, @Nullable PrintStream trace) {
        random = Randoms.of(seed, "mishandled");
        runTrace = new RunTrace(trace);
        rounds = new RoundCluster(runTrace);
        size = random.nextBoolean() ? 5 : 3;
        dialling = 1 + random.nextInt(random.nextBoolean() ? 2 : 12);

        for (int id = 1; id <= size; id++) {
            rounds.add(id, random.split());
        }
        rounds.add(1 + random.nextInt(size), random.split());

        for (FaultKind fault : FaultKind.values()) {
            if (random.nextInt(fault.seeds) == 0) {
                permille.put(fault, 1 + random.nextInt(1 + random.nextInt(fault.countMax)));
            }
        }
    }

    /** Executes the run on the calling thread. Call only once. Returns the violation, or null if it passed. */
    public @Nullable Violation run() {
        try {
            int firstRound = random.nextInt(4) == 0 ? 0 : BOOTSTRAP_ROUNDS;
            while (runTrace.round() < ROUNDS) {
                live(anyVoter());
                if (firstRound > 0 && runTrace.round() == firstRound && permille.containsKey(FaultKind.SPLIT_BRAIN)) {
                    inject(FaultKind.SPLIT_BRAIN, anyVoter()); // Now, while there is still a single history to split.
                }
                for (Map.Entry<FaultKind, Integer> each : permille.entrySet()) {
                    if ((runTrace.round() >= firstRound || each.getKey().isSilent())
                            && random.nextInt(1000) < each.getValue()) {
                        inject(each.getKey(), anyVoter());
                    }
                }
                if (spare().isAlive() && random.nextInt(8) == 0) {
                    rounds.submit(spare());
                }
                rounds.next(
                        (a, b) -> canConnect(a, b) && random.nextInt(dialling) == 0, (_, _) -> random.nextInt(3) > 0);
                rounds.endStoppedProcesses();
            }
            healAndCheck();
            return null;
        } catch (Violation violation) {
            return violation;
        } catch (IOException | RuntimeException e) {
            Violation violation = new Violation("NeverThrows", "core", e.toString());
            violation.initCause(e);
            return violation;
        }
    }

    private void live(StoredPeer machine) throws IOException {
        if (!machine.isAlive()) {
            if (random.nextInt(4) == 0) {
                rounds.start(machine);
            }
        } else if (random.nextInt(3) == 0) {
            rounds.submit(machine);
        }
        if (random.nextInt(12) == 0) {
            machine.drive.copy();
        }
    }

    private void inject(FaultKind fault, StoredPeer victim) throws IOException {
        runTrace.record(victim.id, "FAULT", fault);
        switch (fault) {
            case CRASH -> rounds.crash(victim);
            case ROLL_BACK -> crashed(victim).drive.rollBack();
            case ROLL_BACK_ALL ->
                voters().forEach(machine -> crashed(machine).drive.rollBack());
            case WIPE -> crashed(victim).drive.wipe();
            case WIPE_ALL -> voters().forEach(machine -> crashed(machine).drive.wipe());
            case CLONE -> {
                crashed(spare()).drive.becomeCopyOf(voters().get(spare().id - 1).drive);
                rounds.start(spare());
            }
            case BREAK_LINK -> rounds.unlink(victim, anyVoter());
            case PARTITION -> partition();
            case FORCE_LEADER -> forceLeader(victim);
            case SLOW_DISCOVERY -> new SlowDiscoveryFault(rounds, voters(), victim, random).play();
            case SPLIT_BRAIN ->
                new SlowDiscoveryFault(rounds, voters(), new SplitBrainFault(rounds, voters(), random).play(), random)
                        .play();
            case CLOSE -> {
                if (victim.isAlive()) {
                    victim.leave();
                }
            }
            case TRANSFER_AND_CLOSE ->
                voters().stream()
                        .filter(machine -> machine.isAlive() && machine.role() == Role.LEADING)
                        .forEach(StoredPeer::transferAndClose);
            case MOVE -> crashed(victim).drive.moveFileByFile();
            case ROLL_BACK_ACCEPTED_EPOCH -> new AcceptedEpochRollbackFault(rounds, voters(), random).play();
            case DELAY_SNAPSHOTS -> victim.delaySnapshots();
            case IGNORED_SYNCS -> victim.drive.ignoreSyncs();
            case OTHER_PEER_LIST -> restartAsOwnCluster(victim);
            case SLOW_SYNC -> victim.stall(1 + random.nextInt(5));
            case DISK_STALL -> victim.stall(random.nextInt(200));
        }
    }

    /** Restarts some peers with a peer list of only themselves, as an operator might to force a majority. */
    private void restartAsOwnCluster(StoredPeer first) throws IOException {
        List<StoredPeer> listed = voters().stream()
                .filter(machine -> machine == first || random.nextBoolean())
                .toList();
        for (StoredPeer machine : listed) {
            rounds.start(crashed(machine), listed);
        }
    }

    /** Partitions the machines into two sides. Some are on both. */
    private void partition() {
        rounds.machines().forEach(machine -> sides.put(machine, 1 + random.nextInt(3)));
        for (StoredPeer a : rounds.machines()) {
            rounds.machines().stream().filter(b -> !canConnect(a, b)).forEach(b -> rounds.unlink(a, b));
        }
    }

    private boolean canConnect(StoredPeer a, StoredPeer b) {
        return (sides.getOrDefault(a, 3) & sides.getOrDefault(b, 3)) != 0;
    }

    private void forceLeader(StoredPeer leader) {
        for (StoredPeer machine : voters()) {
            if (machine == leader) {
                machine.lead();
            } else if (random.nextInt(4) > 0) {
                machine.follow(leader);
            }
        }
    }

    private void healAndCheck() throws IOException {
        runTrace.record(0, "HEAL", "");
        rounds.crash(spare());
        voters().stream()
                .filter(machine -> machine.isAlive() && machine.hello().voters().size() < size)
                .forEach(rounds::crash);
        for (int quietPeriod = 0; quietPeriod < QUIET_PERIODS_MAX; quietPeriod++) {
            List<Long> before = rounds.acceptedEpochs();
            for (int round = 0; round < QUIET_ROUNDS; round++) {
                for (StoredPeer machine : voters()) {
                    if (!machine.isAlive()) {
                        rounds.start(machine);
                    }
                }
                rounds.next((_, _) -> true, (_, _) -> true);
                rounds.endStoppedProcesses();
            }
            if (rounds.acceptedEpochs().equals(before)) {
                return;
            }
        }
        throw Violation.of("L4", "the cluster keeps starting epochs without faults, up to %s", rounds.acceptedEpochs());
    }

    private StoredPeer crashed(StoredPeer machine) {
        rounds.crash(machine);
        return machine;
    }

    private List<StoredPeer> voters() {
        return rounds.machines().subList(0, size);
    }

    private StoredPeer anyVoter() {
        return voters().get(random.nextInt(size));
    }

    /** Returns the machine that runs clones of one voter. */
    private StoredPeer spare() {
        return rounds.machines().get(size);
    }

    /** Returns the parameters that the seed chose. */
    @Override
    public String toString() {
        return "peers=" + size + " dialling=" + dialling + " in 1000 rounds: " + permille;
    }
}
