package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.Promise;
import io.zab.message.Recovered;
import io.zab.message.StorageId;
import io.zab.storage.Store;
import io.zab.testkit.internal.disk.SimDisk;
import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.model.ModelPeer;
import io.zab.testkit.internal.model.Violation;
import io.zab.testkit.sim.Fault;
import java.io.IOException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a directory with an earlier copy, as restoring a backup or a VM snapshot would. The storage id stays the
 * same, but the accepted epoch and history are older. Applies only if the cluster can tolerate losing the directory and
 * another running peer has seen its newer state; otherwise the rollback is undetectable.
 */
final class RollbackFault {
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

    private final SimCluster simulation;
    private final Options options;
    private final FaultTargets targets;
    private final RandomGenerator random;
    private final ProtocolFaults protocol;
    private final FaultScheduler scheduler;
    /** Separate from the faults' random source, so that omitting a fault does not change the copies. */
    private final RandomGenerator copies;

    private final @Nullable Copy[] made;

    RollbackFault(
            SimCluster simulation,
            Options options,
            FaultTargets targets,
            RandomGenerator random,
            ProtocolFaults protocol,
            FaultScheduler scheduler) {
        this.simulation = simulation;
        this.options = options;
        this.targets = targets;
        this.random = random;
        this.protocol = protocol;
        this.scheduler = scheduler;
        this.copies = Randoms.of(options.seed, "copies of directories");
        this.made = new @Nullable Copy[options.peers + 1];
    }

    /** Called at each timed fault; sometimes copies a directory. */
    void maybeCopy() {
        if (options.faultWeights[Fault.ROLL_BACK.ordinal()] > 0
                && copies.nextInt(COPY_EVERY) == 0
                && simulation.model().committed().sealed()) {
            int id = 1 + copies.nextInt(options.peers);
            made[id] = make(id);
        }
    }

    /** Rolls back a peer, preferably this one. Returns false if no peer qualifies. */
    boolean inject(int id) {
        // Prefer a peer whose newer state a leader has seen. What other peers know is lost if they are left out.
        for (boolean anyPeer : new boolean[] {false, true}) {
            for (int i = 0; i < options.peers; i++) {
                if (rollBack((id + i - 1) % options.peers + 1, anyPeer)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean rollBack(int id, boolean knownToAnyPeer) {
        Model model = simulation.model();
        ModelPeer victim = model.peer(id);
        Copy copy = made[id];
        if (copy == null
                || !copy.storage.equals(victim.storage())
                || victim.corrupt()
                || victim.rolledBack()
                || !model.voterSets().surelyVotes(victim)
                || !model.mayForget(victim)) {
            return false;
        }
        Image image = open(victim, copy);
        if (image == null || !isKnownToBeOlder(victim, image, knownToAnyPeer)) {
            return false;
        }
        simulation.machines().rollBack(id, image.disk);
        model.rolledBack(victim, image.last, image.promise);
        simulation.coverage().hit(RollbackEvent.MADE);
        simulation.note(id, "is rolled back", "to " + image.last + " " + image.promise, image.last.value());
        long down = targets.duration();
        simulation.machines().restartLater(id, down);
        long linked = down + random.nextLong(1, options.linkedNanos());
        switch (options.peers > 1 ? random.nextInt(5) : -1) {
            case 0 -> forceLeader(linked, id); // Other peers remember a higher accepted epoch than it does.
            case 1, 2, 3 ->
                forceLeader(
                        random.nextLong(1, linked),
                        uninformedPeer(victim, image)); // The new leader must learn of the rollback from others.
            default -> {}
        }
        // Pause faults, or the witnesses would often be killed before they can detect the rollback.
        if (random.nextInt(4) > 0) {
            scheduler.suppressAll(linked + options.timings.followerTimeout().toNanos());
        }
        return true;
    }

    private void forceLeader(long nanos, int id) {
        scheduler.after(nanos, () -> protocol.forceLeaderOnAll(id));
    }

    private boolean isKnownToBeOlder(ModelPeer victim, Image image, boolean toAnyPeer) {
        return simulation.model().peers().stream()
                .filter(other -> other != victim && other.alive() && (toAnyPeer || other.role() == Role.LEADING))
                .anyMatch(other -> knows(other, image));
    }

    private boolean knows(ModelPeer peer, Image image) {
        return simulation.model().sightings().of(peer, image.storage).isMoreThan(image.promise, image.last);
    }

    /** Returns another peer, preferably one that has not seen the directory's newer state. */
    private int uninformedPeer(ModelPeer victim, Image image) {
        int any = targets.otherThan(victim.id());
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
        if (storage == null || peer.corrupt() || peer.rolledBack()) {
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
