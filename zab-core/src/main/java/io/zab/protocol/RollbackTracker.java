package io.zab.protocol;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.BootId;
import io.zab.message.FormationId;
import io.zab.message.Message;
import io.zab.message.Opening;
import io.zab.message.Place;
import io.zab.message.Sighting;
import io.zab.message.StorageId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What this process has seen of the others' directories, itself or by the word of peers that count: their promises, and how far they held a leader's history;
 * and what it was told is committed (rule B9). It outlives every role, and is lost with the process: nobody can notice what nobody remembers.
 *
 * <p>Only what is durable there is noted, so that a crash never makes a directory look older than it is.
 */
final class RollbackTracker {
    /** Of one peer, beside those that are bound by this log. */
    private static final int OTHERS_MAX = 8;

    /**
     * What is known of one directory.
     *
     * @param own what this process has seen itself: all of that came before whatever the directory shows now
     * @param told the word of others, which may have overtaken what it shows
     * @param process which process of its peer had opened it when this one saw something of it last
     */
    private record Known(
            Sighting own, Sighting told, @Nullable BootId process) {
        Sighting all() {
            return own.and(told);
        }
    }

    /** Whether a directory is one of a peer's by this log: what it has shown others rely on, so it is never forgotten. */
    private final BiPredicate<PeerId, StorageId> bound;

    /** Of each peer its directories, the one that was seen last, or told of with news, at the end. */
    private final TreeMap<PeerId, LinkedHashMap<StorageId, Known>> directories = new TreeMap<>();

    /** Of each peer the process that was linked last. */
    private final TreeMap<PeerId, BootId> linked = new TreeMap<>();

    /** Of each formation the last record that somebody with a log of it knew to be committed; whether this log holds it or not, since it may yet be cut off. */
    private final LinkedHashMap<FormationId, Place> commits = new LinkedHashMap<>();

    RollbackTracker(BiPredicate<PeerId, StorageId> bound) {
        this.bound = bound;
    }

    /** Somebody whose log is of that formation knows this to be committed. */
    void recordCommit(@Nullable FormationId of, Place place) {
        if (of != null) {
            commits.merge(of, place, Place::max);
        }
    }

    /** What must be in every history of that formation from which an epoch begins, as far as others have told. */
    Place reportedCommit(@Nullable FormationId of) {
        return of == null ? Place.NONE : commits.getOrDefault(of, Place.NONE);
    }

    /**
     * A link to this process is up. All that was seen of its directory before it began must still be there; later, by a promise that it gives, it could hide what is
     * missing. So that is found out now, and remembered.
     */
    void checkOnConnect(PeerId peer, Opening process) {
        linked.put(peer, process.boot());
        Known known = of(peer, process.storage());
        boolean another = !process.boot().equals(known.process);
        if (another && known.own.exceeds(process.promise().epoch(), process.last())) {
            markRolledBack(peer, process.storage());
        }
    }

    /** That directory has promised {@code epoch}. */
    void recordAcceptedEpoch(PeerId peer, StorageId storage, long epoch) {
        Known known = of(peer, storage);
        store(new Known(known.own.promised(epoch), known.told, linked.get(peer)));
    }

    /** That directory holds all up to {@code end} of the history of the leader of {@code epoch}. */
    void recordAcknowledged(PeerId peer, StorageId storage, long epoch, Zxid end) {
        Known known = of(peer, storage);
        store(new Known(known.own.holding(epoch, end), known.told, linked.get(peer)));
    }

    /** That directory shows this. A log that ends in the promised epoch only grows as long as that is the promise; any other end may be cut. */
    void recordState(PeerId peer, StorageId storage, long promise, Zxid end) {
        recordAcceptedEpoch(peer, storage, promise);
        if (end.epoch() == promise) {
            recordAcknowledged(peer, storage, promise, end);
        }
    }

    /** That directory is older than it was. It may promise anew, and then show no less than others do: what it has forgotten stays forgotten. */
    void markRolledBack(PeerId peer, StorageId storage) {
        recordReport(Sighting.none(peer, storage).forgetful());
    }

    /** Somebody else has seen this. Everybody tells of directories that are long gone; so only what is new makes one of the last. */
    void recordReport(Sighting sighting) {
        Known known = of(sighting.peer(), sighting.storage());
        Known told = new Known(known.own, known.told.and(sighting), known.process);
        if (!told.all().equals(known.all())) {
            store(told);
        }
    }

    /** Each directory of a peer that is emptied again and again is one more; of one that has promised nothing there is nothing to remember. */
    private void store(Known known) {
        if (known.all().promise() == 0) {
            return;
        }
        PeerId peer = known.own.peer();
        LinkedHashMap<StorageId, Known> ofPeer = directories.computeIfAbsent(peer, any -> new LinkedHashMap<>());
        ofPeer.remove(known.own.storage());
        ofPeer.put(known.own.storage(), known);
        List<StorageId> others = new ArrayList<>(ofPeer.keySet());
        others.removeIf(storage -> bound.test(peer, storage));
        if (others.size() > OTHERS_MAX) {
            // What this process has seen itself may be known to nobody else.
            StorageId forgotten = others.stream()
                    .filter(storage -> of(peer, storage).own.promise() == 0)
                    .findFirst()
                    .orElse(others.get(0));
            ofPeer.remove(forgotten);
        }
    }

    private Known of(PeerId peer, StorageId storage) {
        LinkedHashMap<StorageId, Known> ofPeer = directories.get(peer);
        Known known = ofPeer == null ? null : ofPeer.get(storage);
        if (known == null) {
            Sighting none = Sighting.none(peer, storage);
            return new Known(none, none, null);
        }
        return known;
    }

    /** What was seen of that directory and is more than it shows now; null if it shows as much. */
    @Nullable
    Sighting missingIn(PeerId peer, StorageId storage, long promise, Zxid end) {
        Sighting seen = of(peer, storage).all();
        return seen.exceeds(promise, end) ? seen : null;
    }

    /** What this process itself has seen of it and is more than it shows now, which is certain: the word of others may be of a later time. Null if it shows as much. */
    @Nullable
    Sighting certainlyMissingIn(PeerId peer, StorageId storage, long promise, Zxid end) {
        Sighting seen = of(peer, storage).own;
        return seen.exceeds(promise, end) ? seen : null;
    }

    /** All that others have told of that directory. */
    Sighting reportsAbout(PeerId peer, StorageId storage) {
        return of(peer, storage).told;
    }

    /** Whether it was found to be older than it was. */
    boolean isRolledBack(PeerId peer, StorageId storage) {
        return of(peer, storage).told.isForgetful();
    }

    /** What the process that has opened this directory is to be told: what this one has seen there before, and is no more; null if nothing is missing. */
    @Nullable
    Sighting lostBy(PeerId peer, Opening process) {
        Known known = of(peer, process.storage());
        boolean older =
                known.told.isForgetful() && known.own.exceeds(process.promise().epoch(), process.last());
        return older ? known.own : null;
    }

    /**
     * A promise is worded before it is durable, and a link may have come up while it waited. Whoever was found out by that is told of, too: else it would count
     * beside one who knows better (seed 284138044867). Not {@link #all()} anew, which by now holds the leader's own offer.
     */
    Message.AckEpoch withLateDetections(Message.AckEpoch ack) {
        List<Sighting> now = ack.witnessed().stream()
                .map(seen -> isRolledBack(seen.peer(), seen.storage()) ? seen.forgetful() : seen)
                .toList();
        return new Message.AckEpoch(ack.session(), ack.epoch(), ack.range(), ack.knownCommit(), ack.heardCommit(), now);
    }

    /** All of it, for others. */
    List<Sighting> all() {
        List<Sighting> all = new ArrayList<>();
        directories.values().forEach(ofPeer -> ofPeer.values().forEach(known -> all.add(known.all())));
        return all;
    }
}
