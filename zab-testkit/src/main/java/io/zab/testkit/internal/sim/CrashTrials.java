package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.message.Batch;
import io.zab.message.Recovered;
import io.zab.message.StorageId;
import io.zab.storage.Store;
import io.zab.testkit.internal.disk.SimDisk;
import io.zab.testkit.internal.disk.SimulatedCrash;
import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.model.ModelPeer;
import io.zab.testkit.internal.model.Violation;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Tests crash recovery before individual disk writes, on a copy of the disk so that the run is unaffected. The copy
 * crashes, and in half of the trials crashes again during recovery. The next recovery must yield a state that the model
 * allows, and that state must survive a power loss.
 *
 * <p>A trial costs about 100 steps, so trials are sampled. A rare change (truncation, snapshot installation, rollback
 * marker, rename) is tested with probability 1/n on its n-th occurrence, and a common change with a tenth of that.
 */
final class CrashTrials {
    /** An upper bound on the disk operations of one recovery. Most need fewer than half. */
    private static final int CHANGES_OF_AN_OPENING = 24;

    private final Options options;
    private final Model model;
    /** For each kind of change, its count per {@link DiskTrigger}; index 0 is for no moment. */
    private final Map<String, int[]> times = new LinkedHashMap<>();

    private final @Nullable DiskTrigger[] inProgress;

    private record Found(Recovered recovered, List<Batch> content) {
        StorageId storage() {
            return recovered.storage();
        }
    }

    CrashTrials(Options options, Model model) {
        this.options = options;
        this.model = model;
        this.inProgress = new @Nullable DiskTrigger[options.peers + 1];
    }

    /** Records the operation that this peer's disk is starting; null for an append. */
    void begins(int peer, @Nullable DiskTrigger moment) {
        inProgress[peer] = moment;
    }

    /** Called before each change to this peer's disk. */
    void changes(int peer, SimDisk disk, String what) {
        DiskTrigger moment = inProgress[peer];
        int during = moment == null ? 0 : 1 + moment.ordinal();
        String kind = kind(what);
        int nth = times.computeIfAbsent(kind, _ -> new int[1 + DiskTrigger.values().length])[during]++ + 1;
        boolean isRare =
                what.startsWith("rename ") || (moment != null && moment.isRare() && moment != DiskTrigger.OPENED);
        // A separate random source per trial, so that omitting a fault changes few other trials.
        SplittableRandom random = Randoms.of(options.seed, kind.hashCode(), during, peer, nth);
        if (random.nextInt(isRare ? nth : 10 * nth) == 0) {
            crash(model.peer(peer), disk.exactCopy(random.split()), what, random);
        }
    }

    /** Strips the file name, so that all writes under {@code log/} are one kind. */
    private static String kind(String what) {
        int end = what.indexOf('/');
        return end < 0 ? what : what.substring(0, end);
    }

    private void crash(ModelPeer peer, SimDisk shadow, String what, RandomGenerator random) {
        StringBuilder steps = new StringBuilder("crashes before " + what);
        try {
            end(shadow, random, steps);
            if (random.nextBoolean()) {
                crashWhileOpening(peer, shadow, random, steps);
            }
            Found found = open(peer, shadow);
            model.mayRecover(peer, found.recovered, found.content);
            steps.append(", recovers, loses unsynced data");
            shadow.powerLossLosingAllUnsynced();
            Found again = open(peer, shadow);
            model.mayRecover(peer, again.recovered, again.content);
            boolean same = again.storage().equals(found.storage())
                    && again.recovered.promise().equals(found.recovered.promise())
                    && again.recovered
                            .range()
                            .last()
                            .equals(found.recovered.range().last());
            if (!same) {
                throw Violation.of(
                        "Recovery", "recovered %s, but after a power loss %s", found.recovered, again.recovered);
            }
        } catch (IOException | RuntimeException | Violation e) {
            Violation violation = Violation.of("Recovery", "a copy of disk%d %s: %s", peer.id(), steps, e);
            violation.initCause(e);
            throw violation;
        }
    }

    private static void end(SimDisk shadow, RandomGenerator random, StringBuilder steps) {
        switch (random.nextInt(3)) {
            case 0 -> {
                steps.append(", is killed");
                shadow.processCrash();
            }
            case 1 -> {
                steps.append(", loses power");
                shadow.powerLoss();
            }
            default -> {
                steps.append(", loses unsynced data");
                shadow.powerLossLosingAllUnsynced();
            }
        }
    }

    private void crashWhileOpening(ModelPeer peer, SimDisk shadow, RandomGenerator random, StringBuilder steps)
            throws IOException {
        shadow.crashAtOperation(1 + random.nextInt(CHANGES_OF_AN_OPENING));
        try {
            open(peer, shadow);
        } catch (SimulatedCrash crash) {
            steps.append(", crashes during recovery before ").append(crash.getMessage());
        }
        end(shadow, random, steps);
    }

    private Found open(ModelPeer peer, SimDisk disk) throws IOException {
        // Not closed: closing would change the disk, and this process is meant to crash.
        Store store = SimDirectories.PRODUCTION.open(
                disk, PeerId.of(peer.id()), options.segmentBytes, Randoms.of(disk.operations(), "storage of a twin"));
        return new Found(store.recovered(), OpenedLog.content(store));
    }
}
