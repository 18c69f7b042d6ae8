package io.zab.testkit.sim;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.Promise;
import io.zab.message.Recovered;
import io.zab.message.StorageId;
import io.zab.storage.Store;
import io.zab.testkit.disk.SimDisk;
import io.zab.testkit.model.Model;
import io.zab.testkit.model.ModelPeer;
import io.zab.testkit.model.Violation;
import java.io.IOException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a directory with an earlier copy, as restoring a backup or a VM snapshot would. The storage id stays the
 * same, but the accepted epoch and history are older. Applies only if the cluster can tolerate losing the directory and
 * another running peer has seen its newer state; otherwise the rollback is undetectable.
 */
final class RollBackFault {
    private static final int COPY_EVERY = 3;

    /** The durable contents of a directory at some point. Most copies are never used, so they are opened lazily. */
    private static final class Copy {
        private final SimDisk disk;
        private final StorageId storage;
        private @Nullable Image image;
        private boolean opened;

        Copy(SimDisk disk, StorageId storage) {
            this.disk = disk;
            this.storage = storage;
        }
    }

    /**
     * An opened copy.
     *
     * @param promise its accepted epoch
     * @param last the end of its log
     */
    private record Image(SimDisk disk, StorageId storage, Promise promise, Zxid last) {}

    private final Simulation simulation;
    private final Options options;
    private final Victims victims;
    private final RandomGenerator random;
    private final ProtocolFaults protocol;
    private final Later later;
    /** Separate from the faults' random source, so that omitting a fault does not change the copies. */
    private final RandomGenerator copies;

    private final @Nullable Copy[] made;

    RollBackFault(
            Simulation simulation,
            Options options,
            Victims victims,
            RandomGenerator random,
            ProtocolFaults protocol,
            Later later) {
        this.simulation = simulation;
        this.options = options;
        this.victims = victims;
        this.random = random;
        this.protocol = protocol;
        this.later = later;
        this.copies = Randoms.of(options.seed, "copies of directories");
        this.made = new @Nullable Copy[options.peers + 1];
    }

    /** Called at each timed fault; sometimes copies a directory. */
    void timePasses() {
        if (options.faultWeights[Fault.ROLL_BACK.ordinal()] > 0
                && copies.nextInt(COPY_EVERY) == 0
                && simulation.model().committed().sealed()) {
            int id = 1 + copies.nextInt(options.peers);
            made[id] = make(id);
        }
    }

    /** Rolls back a peer, preferably this one. Returns false if no peer qualifies. */
    boolean strike(int id) {
        // Prefer a peer whose newer state a leader has seen. What other peers know is lost if they are left out.
        for (boolean anybody : new boolean[] {false, true}) {
            for (int i = 0; i < options.peers; i++) {
                if (rollBack((id + i - 1) % options.peers + 1, anybody)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean rollBack(int id, boolean knownToAnybody) {
        Model model = simulation.model();
        ModelPeer victim = model.peer(id);
        Copy copy = made[id];
        if (copy == null
                || !copy.storage.equals(victim.storage())
                || victim.rotten()
                || victim.rolledBack()
                || !model.voterSets().surelyVotes(victim)
                || !model.mayForget(victim)) {
            return false;
        }
        Image image = open(victim, copy);
        if (image == null || !isKnownToBeOlder(victim, image, knownToAnybody)) {
            return false;
        }
        simulation.machines().rollBack(id, image.disk);
        model.rolledBack(victim, image.last, image.promise);
        simulation.coverage().hit(RollBack.MADE);
        simulation.note(id, "is rolled back", "to " + image.last + " " + image.promise, image.last.value());
        long down = victims.aWhile();
        simulation.machines().restartLater(id, down);
        long linked = down + random.nextLong(1, options.linkedNanos());
        switch (options.peers > 1 ? random.nextInt(5) : -1) {
            case 0 -> coup(linked, id); // Other peers remember a higher accepted epoch than it does.
            case 1, 2, 3 ->
                coup(
                        random.nextLong(1, linked),
                        ignorant(victim, image)); // The new leader must learn of the rollback from others.
            default -> {}
        }
        // Pause faults, or the witnesses would often be killed before they can detect the rollback.
        if (random.nextInt(4) > 0) {
            later.calm(linked + options.timings.followerTimeout().toNanos());
        }
        return true;
    }

    private void coup(long nanos, int id) {
        later.after(nanos, () -> protocol.coupOfAll(id));
    }

    private boolean isKnownToBeOlder(ModelPeer victim, Image image, boolean toAnybody) {
        return simulation.model().peers().stream()
                .filter(other -> other != victim && other.alive() && (toAnybody || other.role() == Role.LEADING))
                .anyMatch(other -> knows(other, image));
    }

    private boolean knows(ModelPeer peer, Image image) {
        return simulation.model().sightings().of(peer, image.storage).isMoreThan(image.promise, image.last);
    }

    /** Returns another peer, preferably one that has not seen the directory's newer state. */
    private int ignorant(ModelPeer victim, Image image) {
        int any = victims.otherThan(victim.id());
        return simulation.model().peers().stream()
                .filter(other -> other != victim && other.alive() && !knows(other, image))
                .mapToInt(ModelPeer::id)
                .findFirst()
                .orElse(any);
    }

    /** Copies the directory as a power loss would leave it. Returns null if it is missing, corrupt or rolled back. */
    private @Nullable Copy make(int id) {
        ModelPeer peer = simulation.model().peer(id);
        StorageId storage = peer.storage();
        if (storage == null || peer.rotten() || peer.rolledBack()) {
            return null;
        }
        SimDisk disk = copy(simulation.machines().disk(id));
        return disk.exists("identity") ? new Copy(disk, storage) : null;
    }

    /** Opens a copy. Returns null if it has a different storage id. */
    private @Nullable Image open(ModelPeer peer, Copy copy) {
        if (!copy.opened) {
            copy.opened = true;
            copy.image = read(peer, copy);
        }
        return copy.image;
    }

    private @Nullable Image read(ModelPeer peer, Copy copy) {
        try (Store store = SimDirectories.PRODUCTION.open(
                copy(copy.disk), PeerId.of(peer.id()), options.segmentBytes, Randoms.of(0, "storage of a copy"))) {
            Recovered found = store.recovered();
            return found.storage().equals(copy.storage)
                    ? new Image(
                            copy.disk,
                            copy.storage,
                            found.promise(),
                            found.range().last())
                    : null;
        } catch (IOException | RuntimeException e) {
            throw Violation.of("Recovery", "the directory of %s cannot be opened after a power loss: %s", peer, e);
        }
    }

    private static SimDisk copy(SimDisk disk) {
        return disk.copy(true, Randoms.of(0, "copy"));
    }
}
