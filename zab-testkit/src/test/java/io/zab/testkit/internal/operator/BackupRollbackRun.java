package io.zab.testkit.internal.operator;

import io.zab.Zxid;
import io.zab.message.ConfigurationEntry;
import io.zab.message.FormationId;
import io.zab.message.Place;
import io.zab.message.Recovered;
import io.zab.message.SnapshotHeader;
import io.zab.message.SyncPlan;
import io.zab.protocol.PeerStatus;
import io.zab.storage.Store;
import io.zab.testkit.internal.model.Violation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Runs a cluster in rounds with writes and crashes. Several times, all processes end and directories are restored from
 * backups of any age.
 *
 * <p>Acknowledged records may be lost, but two peers must never serve different histories at once. Left alone, a
 * majority with compatible histories must serve. If none does, some peer must report why, and the cluster must not keep
 * starting epochs.
 */
final class BackupRollbackRun {
    private static final int PHASES = 3;
    private static final int ROUNDS = 250;
    /** Thirty follower timeouts. */
    private static final int QUIET_ROUNDS = 1500;

    /** The epoch and applied zxid of a serving peer. */
    private record Served(long epoch, Zxid applied) {}

    private final SplittableRandom random;
    private final int size;
    private final RoundCluster cluster = new RoundCluster(new RunTrace(null));
    /** The state digests of serving peers since the last full restart. */
    private final Map<Served, Long> served = new HashMap<>();

    private boolean serves;

    private BackupRollbackRun(long seed, int size) {
        random = new SplittableRandom(seed);
        this.size = size;
        for (int id = 1; id <= size; id++) {
            cluster.add(id, random.split());
        }
    }

    /** Runs a seed and returns the problem found, or null. */
    static @Nullable String check(long seed, int size) {
        try {
            return new BackupRollbackRun(seed, size).run();
        } catch (IOException | RuntimeException | Violation e) {
            return e.toString();
        }
    }

    private StoredPeer machine(int id) {
        return cluster.machines().get(id - 1);
    }

    private @Nullable String run() throws IOException {
        for (int phase = 0; phase < PHASES; phase++) {
            for (int rounds = ROUNDS / 2 + random.nextInt(ROUNDS); rounds > 0; rounds--) {
                randomAction();
                String problem = round();
                if (problem != null) {
                    return problem;
                }
            }
            for (int id = 1; id <= size; id++) {
                cluster.crash(machine(id));
                if (random.nextInt(3) != 0) {
                    machine(id).drive.rollBack();
                }
            }
            served.clear();
        }
        return healAndCheck();
    }

    private void randomAction() throws IOException {
        int id = 1 + random.nextInt(size);
        if (!machine(id).isAlive()) {
            if (random.nextInt(8) == 0) {
                cluster.start(machine(id));
            }
        } else if (random.nextInt(60) == 0) {
            cluster.crash(machine(id));
        } else if (random.nextInt(3) == 0) {
            cluster.submit(machine(id));
        }
        // A backup from before the first start would act as a wiped directory, which is not a voting member.
        if (random.nextInt(20) == 0 && machine(id).isAlive()) {
            machine(id).drive.copy();
        }
    }

    private @Nullable String round() throws IOException {
        cluster.next((_, _) -> true, (_, _) -> true);
        String problem = null;
        for (int id = 1; id <= size && problem == null; id++) {
            problem = machine(id).isAlive() ? findContradiction(id) : null;
        }
        return problem;
    }

    private @Nullable String findContradiction(int id) {
        if (machine(id).stopped() != null) {
            return "peer " + id + " stops: " + machine(id).stopped();
        }
        PeerStatus status = machine(id).peer().status();
        if (!status.ready()) {
            return null;
        }
        serves = true;
        long digest = machine(id).digest();
        Long other = served.putIfAbsent(new Served(status.epoch(), status.applied()), digest);
        return other == null || other == digest
                ? null
                : "peer " + id + " serves in epoch " + status.epoch() + " with a history up to " + status.applied()
                        + " that differs from another peer's";
    }

    // ---- Recovery without faults

    private @Nullable String healAndCheck() throws IOException {
        boolean viable = hasViableMajority();
        serves = false;
        for (int id = 1; id <= size; id++) {
            cluster.start(machine(id));
        }
        List<Long> before = List.of();
        for (int round = 0; round < QUIET_ROUNDS; round++) {
            String problem = round();
            if (problem != null) {
                return problem;
            }
            if (round == QUIET_ROUNDS / 2) {
                before = cluster.acceptedEpochs();
                serves = false;
            }
        }
        if (!cluster.acceptedEpochs().equals(before)) {
            return "the cluster keeps starting epochs, up to " + cluster.acceptedEpochs();
        }
        if (viable && !serves) {
            return "no peer serves although a majority agrees";
        }
        boolean reported = false;
        for (int id = 1; id <= size; id++) {
            String missing = machine(id).peer().status().notReadyReason();
            reported |= missing != null && missing.contains("data directory");
        }
        return serves || reported ? null : "no peer serves, and none reports why";
    }

    /**
     * Whether some peer could synchronize a majority, and every other peer's history conflicts with all of theirs. If a
     * peer could join either side, an operator may have to decide (rule B9).
     */
    private boolean hasViableMajority() throws IOException {
        List<Recovered> all = new ArrayList<>();
        for (int id = 1; id <= size; id++) {
            try (Store store = machine(id).drive.openCopy()) {
                all.add(store.recovered());
            }
        }
        return all.stream().anyMatch(one -> {
            List<Recovered> agree =
                    all.stream().filter(other -> canSynchronize(one, other)).toList();
            return isSealed(one)
                    && agree.size() > size / 2
                    && all.stream()
                            .filter(other -> !agree.contains(other))
                            .allMatch(other -> agree.stream().allMatch(each -> conflict(other, each)));
        });
    }

    private static boolean conflict(Recovered one, Recovered other) {
        return one.range().ends().begunTwice(other.range().ends()) != 0;
    }

    private static boolean isSealed(Recovered one) {
        return one.configurations().stream().anyMatch(ConfigurationEntry::sealed);
    }

    private static boolean canSynchronize(Recovered one, Recovered other) {
        SnapshotHeader snapshot = other.snapshot();
        Place known = snapshot == null
                ? Place.NONE
                : new Place(
                        snapshot.zxid(),
                        snapshot.ends().leadershipOf(snapshot.zxid().epoch()));
        return (clusterId(other) == null || Objects.equals(clusterId(one), clusterId(other)))
                && !other.range().last().isAfter(one.range().last())
                && !(SyncPlan.between(one.range(), other.range(), List.of(known), Zxid.MAX_EPOCH)
                        instanceof SyncPlan.Impossible);
    }

    private static @Nullable FormationId clusterId(Recovered one) {
        return one.configurations().isEmpty()
                ? null
                : one.configurations().get(0).configuration().formation();
    }
}
