package io.zab.testkit.predicate;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.Promise;
import io.zab.message.StorageId;
import io.zab.testkit.model.ModelBatch;
import io.zab.testkit.model.ModelEpoch;
import io.zab.testkit.model.ModelPeer;
import io.zab.testkit.model.Sender;
import io.zab.testkit.model.Sightings.Seen;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * B9: a leader does not count a rolled-back directory if it could detect the rollback. It can do so from its own
 * observations, or from those of the voting members that accepted its epoch. A leader also does not start an epoch
 * without a record that was reported to it as committed.
 *
 * <p>The model excludes rolled-back directories from every quorum. If a leader counts one that it could not detect, the
 * guarantees no longer apply and the run ends.
 */
final class RolledBackDoesNotCount extends Predicate {
    /** The state that a directory reports when it connects to a leader. */
    private record Shown(Promise promise, Zxid last) {}

    private record Way(int from, int to) {}

    /**
     * The voting members that accepted a leader's epoch.
     *
     * @param all all of them
     * @param counted all but the rolled-back directories that the leader could detect
     * @param sound the intact directories whose peer has not since reconnected with another directory
     * @param misleading whether any is rolled back without the leader being able to detect it
     */
    private record Promises(Set<PeerId> all, Set<PeerId> counted, Set<PeerId> sound, boolean misleading) {}

    /** What a leader has received during its term. */
    private static final class Leadership {
        final Map<Integer, Long> sessions = new LinkedHashMap<>();
        final TreeMap<Integer, Sender> promisers = new TreeMap<>();
        final TreeMap<Integer, Map<StorageId, Seen>> reports = new TreeMap<>();
        /** The reported state of each rolled-back peer. */
        final Map<Integer, Shown> shown = new LinkedHashMap<>();
        /** What they reported before accepting this epoch. Afterwards the new accepted epoch hides the rollback. */
        final Map<StorageId, Shown> first = new LinkedHashMap<>();
        /** The directories of which the leader's own process had observed a newer state. */
        final Set<StorageId> known = new LinkedHashSet<>();

        /**
         * Peers that accepted the epoch and then reconnected with another directory. The leader may have discounted
         * them.
         */
        final Set<Integer> replaced = new LinkedHashSet<>();

        boolean established;
    }

    private final Map<Integer, Leadership> leaderships = new LinkedHashMap<>();
    private final Map<Way, Shown> shown = new LinkedHashMap<>();
    private final Map<Way, Map<StorageId, Seen>> reports = new LinkedHashMap<>();
    /** For each running process, the last commit that it received in an {@code AckEpoch}. */
    private final Map<Integer, ModelBatch> committed = new LinkedHashMap<>();

    RolledBackDoesNotCount() {
        super("B9");
    }

    @Override
    public void role(ModelPeer peer, Role from, Role to) {
        leaderships.remove(peer.id());
        if (to == Role.LEADING) {
            Leadership leadership = new Leadership();
            if (peer.rolledBack()) {
                leadership.shown.put(peer.id(), shownBy(peer));
            }
            leaderships.put(peer.id(), leadership);
        }
    }

    @Override
    public void crashed(ModelPeer peer) {
        leaderships.remove(peer.id());
        committed.remove(peer.id());
    }

    @Override
    public void send(ModelPeer from, PeerId to, Message message) {
        if (message instanceof Message.FollowerInfo) {
            shown.put(new Way(from.id(), to.value()), shownBy(from));
        } else if (message instanceof Message.AckEpoch) {
            reports.put(new Way(from.id(), to.value()), model().sightings().of(from));
        } else if (message instanceof Message.Pull) {
            adopts(from, "fetches a more recent history");
        } else if (message instanceof Message.Records records) {
            claims(from, records.commit());
        } else if (message instanceof Message.Heartbeat heartbeat) {
            claims(from, heartbeat.commit());
        }
    }

    private static Shown shownBy(ModelPeer peer) {
        return new Shown(peer.durablePromise(), peer.durable().last());
    }

    @Override
    public void delivered(ModelPeer to, Sender from, Message message) {
        Leadership leadership = leaderships.get(to.id());
        if (leadership == null) {
            return;
        }
        int sender = from.peer().id();
        if (message instanceof Message.FollowerInfo info) {
            leadership.sessions.put(sender, info.session());
            introduced(to, leadership, from);
        }
        boolean current = message instanceof Message.InSession in
                && leadership.sessions.getOrDefault(sender, -1L) == in.session()
                && to.promised().equals(new Promise(in.epoch(), PeerId.of(to.id())));
        if (current && message instanceof Message.AckEpoch) {
            leadership.promisers.put(sender, from);
            leadership.replaced.remove(sender);
            ((Message.AckEpoch) message).commits().forEach(commit -> hears(to, commit.zxid()));
            leadership.reports.put(sender, reports.getOrDefault(new Way(sender, to.id()), new TreeMap<>()));
        } else if (current
                && message instanceof Message.Ack ack
                && ack.durable().epoch() == ack.epoch()) {
            counted(to, leadership, from, "its stored records");
        } else if (current && leadership.established && message instanceof Message.HeartbeatAck) {
            counted(to, leadership, from, "a heartbeat ack, which confirms reads");
        }
    }

    /** A leader also counts its own durable records. */
    @Override
    public void durable(ModelPeer peer) {
        Leadership leadership = leaderships.get(peer.id());
        StorageId own = peer.storage();
        Promise promise = new Promise(peer.durable().tip().epoch(), PeerId.of(peer.id()));
        if (leadership != null && own != null && peer.durablePromise().equals(promise)) {
            counted(peer, leadership, sender(peer, own), "its stored records");
        }
    }

    private static Sender sender(ModelPeer peer, StorageId own) {
        return new Sender(peer, own, peer.rolledBack());
    }

    private void counted(ModelPeer leader, Leadership leadership, Sender by, String what) {
        if (by.rolledBack() && !couldKnow(leader, leadership, by)) {
            model().beyond(leader + " counts " + by.peer() + ", which was undetectably rolled back, for " + what);
        }
    }

    private void introduced(ModelPeer to, Leadership leadership, Sender from) {
        int sender = from.peer().id();
        Shown says = shown.get(new Way(sender, to.id()));
        leadership.shown.remove(sender);
        if (!leadership.promisers.getOrDefault(sender, from).storage().equals(from.storage())) {
            leadership.replaced.add(sender);
        }
        if (from.rolledBack() && says != null) {
            leadership.shown.put(sender, says);
            if (!says.promise.equals(to.promised()) || !leadership.first.containsKey(from.storage())) {
                leadership.first.put(from.storage(), says);
            }
            if (model().sightings().of(to, from.storage()).isMoreThan(says.promise, says.last)) {
                leadership.known.add(from.storage());
            }
        }
    }

    /** Whether this leader could detect that the directory of {@code one} was rolled back. */
    private boolean couldKnow(ModelPeer leader, Leadership leadership, Sender one) {
        Shown says = leadership.shown.get(one.peer().id());
        Shown first = leadership.first.get(one.storage());
        return leadership.known.contains(one.storage())
                || says != null
                        && leadership.promisers.values().stream()
                                .filter(other -> other.peer() != one.peer() && !other.rolledBack())
                                .filter(other -> !leadership.replaced.contains(
                                        other.peer().id()))
                                .filter(other ->
                                        model().counts(other, leader.asked().tip()))
                                .map(other -> reportOf(leadership, other).get(one.storage()))
                                .anyMatch(seen -> seen != null
                                        && (one.peer() == leader
                                                ? seen.foundOut() // Its NewEpoch showed a newer accepted epoch.
                                                : seen.isMoreThan(says.promise, says.last)
                                                        || first != null
                                                                && seen.before(leader.promised()
                                                                                .epoch())
                                                                        .isMoreThan(first.promise, first.last)));
    }

    private void hears(ModelPeer leader, Zxid commit) {
        ModelBatch batch = model().endingWith(commit);
        ModelBatch known = committed.get(leader.id());
        if (batch != null && (known == null || batch.last().isAfter(known.last()))) {
            committed.put(leader.id(), batch);
        }
    }

    private static Map<StorageId, Seen> reportOf(Leadership leadership, Sender sender) {
        return leadership.reports.getOrDefault(sender.peer().id(), new TreeMap<>());
    }

    @Override
    public void opensEpoch(ModelPeer leader, long epoch) {
        Leadership leadership = leaderships.get(leader.id());
        StorageId own = leader.storage();
        if (leadership == null || own == null) {
            return;
        }
        ModelBatch known = committed.get(leader.id());
        if (known != null) {
            check(
                    leader.asked().contains(known),
                    "%s opens epoch %d without %s, which was reported to it as committed",
                    leader,
                    epoch,
                    known);
        }
        Promises promises = promises(leader, leadership, sender(leader, own));
        check(
                isQuorum(promises.counted, leader) || !isQuorum(promises.all, leader),
                "%s opens epoch %d with acceptances from %s, but all except %s are detectably rolled back",
                leader,
                epoch,
                promises.all,
                promises.counted);
        beyondIfMisled(leader, promises, "opens epoch " + epoch);
    }

    /** A prospective leader truncates its log to adopt a history. That needs the same quorum as starting the epoch. */
    @Override
    public void remove(ModelPeer peer, ModelBatch removed, long epoch, ModelBatch becomes, boolean snapshot) {
        adopts(peer, "removes " + removed);
    }

    private void adopts(ModelPeer peer, String does) {
        Leadership leadership = leaderships.get(peer.id());
        StorageId own = peer.storage();
        if (leadership != null && own != null) {
            beyondIfMisled(peer, promises(peer, leadership, sender(peer, own)), does);
        }
    }

    private void beyondIfMisled(ModelPeer leader, Promises promises, String does) {
        if (promises.misleading && !isQuorum(promises.sound, leader)) {
            model().beyond(leader + " " + does + " by counting an undetectably rolled-back directory");
        }
    }

    private boolean isQuorum(Set<PeerId> peers, ModelPeer leader) {
        return model().isQuorum(peers, leader.asked().tip());
    }

    private Promises promises(ModelPeer leader, Leadership leadership, Sender own) {
        ModelBatch history = leader.asked().tip();
        TreeMap<Integer, Sender> promisers = new TreeMap<>(leadership.promisers);
        promisers.put(leader.id(), own);
        Set<PeerId> all = new TreeSet<>();
        Set<PeerId> counted = new TreeSet<>();
        Set<PeerId> sound = new TreeSet<>();
        boolean misleading = false;
        for (Sender promiser : promisers.values()) {
            if (!model().counts(promiser, history)) {
                continue;
            }
            boolean couldKnow = promiser.rolledBack() && couldKnow(leader, leadership, promiser);
            boolean gone = leadership.replaced.contains(promiser.peer().id());
            PeerId id = promiser.peer().peerId();
            all.add(id);
            if (!couldKnow) {
                counted.add(id);
            }
            if (!promiser.rolledBack() && !gone) {
                sound.add(id);
            }
            misleading |= promiser.rolledBack() && !couldKnow;
        }
        return new Promises(all, counted, sound, misleading);
    }

    @Override
    public void established(ModelPeer peer, long number) {
        Leadership leadership = leaderships.get(peer.id());
        if (leadership != null) {
            leadership.established = true;
        }
        ModelEpoch epoch = model().epoch(number);
        check(
                !misled(peer) || epoch == null || epoch.committed() > 0,
                "%s is established in epoch %d by counting a detectably rolled-back directory",
                peer,
                number);
    }

    private void claims(ModelPeer from, Zxid zxid) {
        if (misled(from)) {
            ModelBatch batch = model().endingWith(zxid);
            check(
                    batch == null || model().isCommitted(batch),
                    "%s commits %s by counting a detectably rolled-back directory",
                    from,
                    zxid);
        }
    }

    /** Whether a detectably rolled-back peer has connected to this leader. */
    private boolean misled(ModelPeer peer) {
        @Nullable Leadership leadership = leaderships.get(peer.id());
        if (leadership == null || leadership.shown.isEmpty()) {
            return false;
        }
        for (int each : leadership.shown.keySet()) {
            ModelPeer other = model().peer(each);
            StorageId storage = other.storage();
            if (storage != null && couldKnow(peer, leadership, new Sender(other, storage, true))) {
                return true;
            }
        }
        return false;
    }
}
