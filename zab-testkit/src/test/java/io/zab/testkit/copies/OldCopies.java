package io.zab.testkit.copies;

import io.zab.Zxid;
import io.zab.message.ConfigurationEntry;
import io.zab.message.FormationId;
import io.zab.message.Place;
import io.zab.message.Recovered;
import io.zab.message.SnapshotHeader;
import io.zab.message.SyncPlan;
import io.zab.protocol.PeerStatus;
import io.zab.storage.Store;
import io.zab.testkit.model.Violation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * One cluster for which time passes in rounds, with writes and crashes. Some times all processes end, and directories are put back from copies of any age. What was acknowledged may be gone
 * then; but never do two serve side by side with different histories, and left alone a majority that agrees serves. If none does, somebody says why, and no epoch is used up in vain.
 */
final class OldCopies {
    private static final int ERAS = 3;
    private static final int ROUNDS = 250;
    /** Thirty follower timeouts. */
    private static final int CALM_ROUNDS = 1500;

    /** Somebody serves in this epoch, and has applied all up to there. */
    private record Served(long epoch, Zxid applied) {}

    private final SplittableRandom random;
    private final int size;
    private final Rounds cluster = new Rounds(new Story(null));
    /** By what it has applied, since all processes began. */
    private final Map<Served, Long> served = new HashMap<>();

    private boolean serves;

    private OldCopies(long seed, int size) {
        random = new SplittableRandom(seed);
        this.size = size;
        for (int id = 1; id <= size; id++) {
            cluster.add(id, random.split());
        }
    }

    /** What is wrong with how the cluster of this seed behaves; null if nothing is. */
    static @Nullable String judge(long seed, int size) {
        try {
            return new OldCopies(seed, size).run();
        } catch (IOException | RuntimeException | Violation e) {
            return e.toString();
        }
    }

    private StoredPeer machine(int id) {
        return cluster.machines().get(id - 1);
    }

    private @Nullable String run() throws IOException {
        for (int era = 0; era < ERAS; era++) {
            for (int rounds = ROUNDS / 2 + random.nextInt(ROUNDS); rounds > 0; rounds--) {
                something();
                String objection = round();
                if (objection != null) {
                    return objection;
                }
            }
            for (int id = 1; id <= size; id++) {
                cluster.crash(machine(id));
                if (random.nextInt(3) != 0) {
                    machine(id).drive.putBack();
                }
            }
            served.clear();
        }
        return leftAlone();
    }

    private void something() throws IOException {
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
        // A copy from before the first start would be a deleted directory, which does not count.
        if (random.nextInt(20) == 0 && machine(id).isAlive()) {
            machine(id).drive.copy();
        }
    }

    private @Nullable String round() throws IOException {
        cluster.next((a, b) -> true, (from, to) -> true);
        String objection = null;
        for (int id = 1; id <= size && objection == null; id++) {
            objection = machine(id).isAlive() ? whyContradicts(id) : null;
        }
        return objection;
    }

    private @Nullable String whyContradicts(int id) {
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
                : "peer " + id + " serves in epoch " + status.epoch() + " with another history up to "
                        + status.applied() + " than somebody else does";
    }

    // ---- left alone

    private @Nullable String leftAlone() throws IOException {
        boolean able = isAnybodyAble();
        serves = false;
        for (int id = 1; id <= size; id++) {
            cluster.start(machine(id));
        }
        List<Long> before = List.of();
        for (int round = 0; round < CALM_ROUNDS; round++) {
            String objection = round();
            if (objection != null) {
                return objection;
            }
            if (round == CALM_ROUNDS / 2) {
                before = cluster.promisedEpochs();
                serves = false;
            }
        }
        if (!cluster.promisedEpochs().equals(before)) {
            return "epoch after epoch is tried, up to " + cluster.promisedEpochs();
        }
        if (able && !serves) {
            return "nobody serves, although a majority agrees";
        }
        boolean said = false;
        for (int id = 1; id <= size; id++) {
            String missing = machine(id).peer().status().missing();
            said |= missing != null && missing.contains("data directory");
        }
        return serves || said ? null : "nobody serves, and nobody says why";
    }

    /**
     * Whether one of them could bring a majority to its history, and the history of everybody else contradicts that of each of these. Where somebody could join
     * either side, people may have to decide (rule B9).
     */
    private boolean isAnybodyAble() throws IOException {
        List<Recovered> all = new ArrayList<>();
        for (int id = 1; id <= size; id++) {
            try (Store store = machine(id).drive.look()) {
                all.add(store.recovered());
            }
        }
        return all.stream().anyMatch(one -> {
            List<Recovered> agree =
                    all.stream().filter(other -> canBring(one, other)).toList();
            return isSealed(one)
                    && agree.size() > size / 2
                    && all.stream()
                            .filter(other -> !agree.contains(other))
                            .allMatch(other -> agree.stream().allMatch(each -> areOfTwo(other, each)));
        });
    }

    private static boolean areOfTwo(Recovered one, Recovered other) {
        return one.range().ends().begunTwice(other.range().ends()) != 0;
    }

    private static boolean isSealed(Recovered one) {
        return one.configurations().stream().anyMatch(ConfigurationEntry::sealed);
    }

    private static boolean canBring(Recovered one, Recovered other) {
        SnapshotHeader snapshot = other.snapshot();
        Place known = snapshot == null
                ? Place.NONE
                : new Place(
                        snapshot.zxid(),
                        snapshot.ends().leadershipOf(snapshot.zxid().epoch()));
        return (formation(other) == null || Objects.equals(formation(one), formation(other)))
                && !other.range().last().isAfter(one.range().last())
                && !(SyncPlan.between(one.range(), other.range(), List.of(known), Zxid.MAX_EPOCH)
                        instanceof SyncPlan.Impossible);
    }

    private static @Nullable FormationId formation(Recovered one) {
        return one.configurations().isEmpty()
                ? null
                : one.configurations().get(0).configuration().formation();
    }
}
