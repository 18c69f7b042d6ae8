package io.zab.testkit.internal.invariant.cluster;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.Promise;
import io.zab.message.StorageId;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelEpoch;
import io.zab.testkit.internal.model.ModelPeer;
import io.zab.testkit.internal.model.Sender;
import io.zab.testkit.internal.model.Sightings.Seen;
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
final class RolledBackPeersAreInNoQuorum extends Predicate {
    /** The state that a directory reports when it connects to a leader. */
    private record Reported(Promise promise, Zxid last) {}

    private record Direction(int from, int to) {}

    /**
     * The voting members that accepted a leader's epoch.
     *
     * @param all all of them
     * @param counted all but the rolled-back directories that the leader could detect
     * @param intact the intact directories whose peer has not since reconnected with another directory
     * @param misleading whether any is rolled back without the leader being able to detect it
     */
    private record Acceptors(Set<PeerId> all, Set<PeerId> counted, Set<PeerId> intact, boolean misleading) {}

    /** What a leader has received during its term. */
    private static final class Leadership {
        final Map<Integer, Long> sessions = new LinkedHashMap<>();
        final TreeMap<Integer, Sender> acceptors = new TreeMap<>();
        final TreeMap<Integer, Map<StorageId, Seen>> reports = new TreeMap<>();
        /** The reported state of each rolled-back peer. */
        final Map<Integer, Reported> reported = new LinkedHashMap<>();
        /** What they reported before accepting this epoch. Afterwards the new accepted epoch hides the rollback. */
        final Map<StorageId, Reported> first = new LinkedHashMap<>();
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
    private final Map<Direction, Reported> reported = new LinkedHashMap<>();
    private final Map<Direction, Map<StorageId, Seen>> reports = new LinkedHashMap<>();
    /** For each running process, the last commit that it received in an {@code AckEpoch}. */
    private final Map<Integer, ModelBatch> committed = new LinkedHashMap<>();

    RolledBackPeersAreInNoQuorum() {
        super("B9");
    }

    @Override
    public void role(ModelPeer peer, Role from, Role to) {
        leaderships.remove(peer.id());
        if (to == Role.LEADING) {
            Leadership leadership = new Leadership();
            if (peer.rolledBack()) {
                leadership.reported.put(peer.id(), reportedBy(peer));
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
            reported.put(new Direction(from.id(), to.value()), reportedBy(from));
        } else if (message instanceof Message.AckEpoch) {
            reports.put(
                    new Direction(from.id(), to.value()), model().sightings().of(from));
        } else if (message instanceof Message.Pull) {
            adopts(from, "fetches a more recent history");
        } else if (message instanceof Message.Records records) {
            claims(from, records.commit());
        } else if (message instanceof Message.Heartbeat heartbeat) {
            claims(from, heartbeat.commit());
        }
    }

    private static Reported reportedBy(ModelPeer peer) {
        return new Reported(peer.durablePromise(), peer.durable().last());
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
            onFollowerInfo(to, leadership, from);
        }
        boolean current = message instanceof Message.InSession in
                && leadership.sessions.getOrDefault(sender, -1L) == in.session()
                && to.promised().equals(new Promise(in.epoch(), PeerId.of(to.id())));
        if (current && message instanceof Message.AckEpoch accepted) {
            leadership.acceptors.put(sender, from);
            leadership.replaced.remove(sender);
            accepted.commits().forEach(commit -> observeCommit(to, commit.zxid()));
            leadership.reports.put(sender, reports.getOrDefault(new Direction(sender, to.id()), new TreeMap<>()));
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

    private void onFollowerInfo(ModelPeer to, Leadership leadership, Sender from) {
        int sender = from.peer().id();
        Reported latestReport = reported.get(new Direction(sender, to.id()));
        leadership.reported.remove(sender);
        if (!leadership.acceptors.getOrDefault(sender, from).storage().equals(from.storage())) {
            leadership.replaced.add(sender);
        }
        if (from.rolledBack() && latestReport != null) {
            leadership.reported.put(sender, latestReport);
            if (!latestReport.promise.equals(to.promised()) || !leadership.first.containsKey(from.storage())) {
                leadership.first.put(from.storage(), latestReport);
            }
            if (model().sightings().of(to, from.storage()).isMoreThan(latestReport.promise, latestReport.last)) {
                leadership.known.add(from.storage());
            }
        }
    }

    /** Whether this leader could detect that the directory of {@code one} was rolled back. */
    private boolean couldKnow(ModelPeer leader, Leadership leadership, Sender one) {
        Reported latestReport = leadership.reported.get(one.peer().id());
        Reported first = leadership.first.get(one.storage());
        return leadership.known.contains(one.storage())
                || latestReport != null
                        && leadership.acceptors.values().stream()
                                .filter(other -> other.peer() != one.peer() && !other.rolledBack())
                                .filter(other -> !leadership.replaced.contains(
                                        other.peer().id()))
                                .filter(other ->
                                        model().counts(other, leader.submitted().tip()))
                                .map(other -> reportOf(leadership, other).get(one.storage()))
                                .anyMatch(seen -> seen != null
                                        && (one.peer() == leader
                                                ? seen.foundOut() // Its NewEpoch showed a newer accepted epoch.
                                                : seen.isMoreThan(latestReport.promise, latestReport.last)
                                                        || first != null
                                                                && seen.before(leader.promised()
                                                                                .epoch())
                                                                        .isMoreThan(first.promise, first.last)));
    }

    private void observeCommit(ModelPeer leader, Zxid commit) {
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
                    leader.submitted().contains(known),
                    "%s opens epoch %d without %s, which was reported to it as committed",
                    leader,
                    epoch,
                    known);
        }
        Acceptors promises = promises(leader, leadership, sender(leader, own));
        check(
                isQuorum(promises.counted, leader) || !isQuorum(promises.all, leader),
                "%s opens epoch %d with acceptances from %s, but all except %s are detectably rolled back",
                leader,
                epoch,
                promises.all,
                promises.counted);
        voidGuaranteesIfMisled(leader, promises, "opens epoch " + epoch);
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
            voidGuaranteesIfMisled(peer, promises(peer, leadership, sender(peer, own)), does);
        }
    }

    private void voidGuaranteesIfMisled(ModelPeer leader, Acceptors promises, String does) {
        if (promises.misleading && !isQuorum(promises.intact, leader)) {
            model().beyond(leader + " " + does + " by counting an undetectably rolled-back directory");
        }
    }

    private boolean isQuorum(Set<PeerId> peers, ModelPeer leader) {
        return model().isQuorum(peers, leader.submitted().tip());
    }

    private Acceptors promises(ModelPeer leader, Leadership leadership, Sender own) {
        ModelBatch history = leader.submitted().tip();
        TreeMap<Integer, Sender> acceptors = new TreeMap<>(leadership.acceptors);
        acceptors.put(leader.id(), own);
        Set<PeerId> all = new TreeSet<>();
        Set<PeerId> counted = new TreeSet<>();
        Set<PeerId> intact = new TreeSet<>();
        boolean misleading = false;
        for (Sender acceptor : acceptors.values()) {
            if (!model().counts(acceptor, history)) {
                continue;
            }
            boolean couldKnow = acceptor.rolledBack() && couldKnow(leader, leadership, acceptor);
            boolean gone = leadership.replaced.contains(acceptor.peer().id());
            PeerId id = acceptor.peer().peerId();
            all.add(id);
            if (!couldKnow) {
                counted.add(id);
            }
            if (!acceptor.rolledBack() && !gone) {
                intact.add(id);
            }
            misleading |= acceptor.rolledBack() && !couldKnow;
        }
        return new Acceptors(all, counted, intact, misleading);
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
        if (leadership == null || leadership.reported.isEmpty()) {
            return false;
        }
        for (int each : leadership.reported.keySet()) {
            ModelPeer other = model().peer(each);
            StorageId storage = other.storage();
            if (storage != null && couldKnow(peer, leadership, new Sender(other, storage, true))) {
                return true;
            }
        }
        return false;
    }
}
