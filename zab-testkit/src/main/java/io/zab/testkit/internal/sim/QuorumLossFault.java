package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.message.Recovered;
import io.zab.protocol.PeerStatus;
import io.zab.storage.Store;
import io.zab.testkit.internal.disk.Rot;
import io.zab.testkit.internal.disk.SimDisk;
import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;
import io.zab.testkit.internal.model.Violation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Wipes or corrupts so many directories at once that the rest are not a quorum. Checks the guarantees that remain: no
 * peer serves, least of all from an empty history; each peer reports the reason; and all acknowledged records are
 * present once the directories are restored.
 */
final class QuorumLossFault {
    private static final int WAIT = 10;
    private static final int TRIES = 50;
    private static final long FIXED_NANOS = 1_500_000_000L;

    private final SimCluster simulation;
    private final Options options;
    private final Model model;
    private final SplittableRandom random;
    private final Map<Integer, SimDisk> before = new TreeMap<>();
    private final TreeSet<Integer> reportedLoss = new TreeSet<>();
    private final TreeSet<Integer> corrupted = new TreeSet<>();
    private boolean dataIsSeen;

    QuorumLossFault(SimCluster simulation, Options options, Model model) {
        this.simulation = simulation;
        this.options = options;
        this.model = model;
        this.random = Randoms.of(options.seed, "disaster");
    }

    /** Destroys enough directories that the survivors are not a quorum. */
    void inject() {
        model.lossesBeyondTheBudget();
        int survivors = random.nextInt(options.peers - options.peers / 2);
        ArrayList<Integer> peers = new ArrayList<>();
        for (int id = 1; id <= options.peers; id++) {
            peers.add(id);
        }
        for (int i = peers.size() - 1; i > 0; i--) {
            Collections.swap(peers, i, random.nextInt(i + 1));
        }
        // Put a peer with data last: if no other directory shows that data existed, its corrupt one will.
        for (int i = 0; i < peers.size(); i++) {
            if (model.peer(peers.get(i)).durable().tip().sealed()) {
                Collections.swap(peers, i, peers.size() - 1);
                break;
            }
        }
        boolean dataRemains = false;
        for (int i = 0; i < peers.size(); i++) {
            int id = peers.get(i);
            if (i < survivors) {
                ModelBatch tip = model.peer(id).durable().tip();
                dataRemains |= tip.sealed();
                boolean startsAgain = random.nextBoolean();
                // A restarted peer infers the commit from the seal in its log. A running peer may have just received
                // the seal without a commit point.
                dataIsSeen |= tip.sealed() && (startsAgain || tip.last().counter() > 0);
                if (startsAgain) {
                    simulation.machines().kill(id, random.nextBoolean(), false);
                }
            } else {
                // If every directory were empty, the peers could not be distinguished from a new cluster.
                boolean last = i == peers.size() - 1 && !dataRemains;
                dataRemains |= lose(id, random.nextBoolean() || last, last);
            }
            simulation.machines().restartLater(id, random.nextLong(1, 4 * timeout()));
        }
        simulation.note(0, "QUORUM LOSS", before.keySet() + " are lost", survivors);
    }

    /** Corrupts or wipes a directory and returns whether it was corrupted. With {@code mustCorrupt}, never wipes it. */
    private boolean lose(int id, boolean corrupts, boolean mustCorrupt) {
        SimDisk disk = simulation.machines().disk(id);
        // Cut the power too, so that corruption that shows only after a power loss is detected.
        simulation.machines().kill(id, true, false);
        Rot corruption = corrupts ? detectableCorruption(disk, id) : null;
        if (corruption == null && mustCorrupt) {
            return false;
        }
        before.put(id, disk.copy(false, Randoms.of(options.seed, "put back " + id)));
        if (corruption == null) {
            simulation.machines().kill(id, false, true);
        } else {
            corrupted.add(id);
            simulation.note(id, "is corrupted", corruption, 1);
            disk.corrupt(corruption);
            model.corrupted(model.peer(id));
        }
        return corruption != null;
    }

    private @Nullable Rot detectableCorruption(SimDisk disk, int id) {
        // A second corruption could hide the first, for example in the meta slot that records the log's end.
        if (!disk.exists("identity") || model.peer(id).corrupt()) {
            return null;
        }
        CorruptionClassifier classifier = simulation.machines().classifier(id);
        // A new directory holds so little that most corruptions are harmless.
        for (int i = 0; i < TRIES; i++) {
            Rot corruption = disk.chooseCorruption(random);
            if (corruption != null && classifier.of(corruption) == CorruptionVerdict.DETECTED) {
                return corruption;
            }
        }
        return null;
    }

    /** Runs long enough for all peers to connect. Returns false if the run ends first. */
    boolean isOver(long until) {
        long end = simulation.now() + WAIT * timeout() + FIXED_NANOS;
        while (simulation.now() < end) {
            for (int i = 0; i < 20; i++) {
                if (!simulation.stepLiveness(until)) {
                    return false;
                }
            }
            collectReports();
        }
        return true;
    }

    private void collectReports() {
        for (int id = 1; id <= options.peers; id++) {
            SimProcess process = simulation.process(id);
            String missing = process == null ? null : process.status().notReadyReason();
            if (missing != null && missing.contains("director")) {
                reportedLoss.add(id);
            }
        }
    }

    /** Checks that no peer serves, and that every peer that can know the reason reports it. */
    void checkRefusal() {
        if (options.peers - before.size() > options.peers / 2) {
            return; // The directory to corrupt held no data yet, so a quorum survived.
        }
        for (int id = 1; id <= options.peers; id++) {
            SimProcess process = simulation.process(id);
            if (process == null) {
                throw Violation.of("Refusal", "peer %d is down", id);
            }
            PeerStatus status = process.status();
            if (status.established() || status.ready()) {
                throw Violation.of(
                        "Refusal",
                        "peer %d is serving although the directories of %s are lost: %s",
                        id,
                        before.keySet(),
                        status);
            }
            if (!reportedLoss.contains(id) && mustKnow(process.model())) {
                throw Violation.of(
                        "Refusal",
                        "peer %d does not report the lost directories: %s",
                        id,
                        String.valueOf(status.notReadyReason()));
            }
        }
    }

    /**
     * Whether the peer must know that the cluster had data. A peer with an empty directory learns that only from a peer
     * that knows of a commit, or whose log does not end with an epoch record (any bootstrap attempt leaves one).
     */
    private boolean mustKnow(ModelPeer peer) {
        return dataIsSeen
                || corrupted.contains(peer.id())
                || peer.durable().tip().sealed();
    }

    /** Restores the directories, as the peers' status messages request. */
    void restoreDirectories() {
        simulation.note(0, "HEAL", "the directories of " + before.keySet() + " are restored", before.size());
        before.forEach((id, disk) -> {
            simulation.machines().kill(id, false, false);
            Recovered found = open(disk.copy(false, Randoms.of(options.seed, "look " + id)), id);
            simulation.machines().disk(id).become(disk);
            model.putBack(model.peer(id), found.range().last(), found.promise());
            simulation.machines().restartLater(id, random.nextLong(1, 2 * timeout()));
        });
    }

    private Recovered open(SimDisk copy, int id) {
        try (Store store = SimDirectories.PRODUCTION.open(
                copy, PeerId.of(id), options.segmentBytes, Randoms.of(options.seed, "storage of a copy"))) {
            return store.recovered();
        } catch (IOException e) {
            Violation violation = Violation.of("Recovery", "the directory of peer %d cannot be opened: %s", id, e);
            violation.initCause(e);
            throw violation;
        }
    }

    private long timeout() {
        return options.timings.followerTimeout().toNanos();
    }
}
