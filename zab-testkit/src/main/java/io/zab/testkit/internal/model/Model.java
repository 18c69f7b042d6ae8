package io.zab.testkit.internal.model;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Configuration;
import io.zab.message.Message;
import io.zab.message.Opening;
import io.zab.message.Promise;
import io.zab.message.Recovered;
import io.zab.message.StorageId;
import io.zab.message.StoreOp;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The ghost state of a cluster. It derives the global state from storage operations, completed syncs and messages, and
 * notifies the observers.
 *
 * <p>A batch of epoch e is <em>committed</em> once a quorum has stored it durably while their accepted epoch was e.
 * Only those peers can acknowledge it to the leader of e. Storing it later for another leader does not count; the batch
 * is then committed together with that leader's epoch record.
 */
public final class Model {
    private final ModelPeer[] peers;
    private final Observer observer;
    private final ModelBatch root = ModelBatch.root();
    private final Map<NumberKey, ModelBatch> byLast = new LinkedHashMap<>();
    private final Map<NumberKey, ModelBatch> byFirst = new LinkedHashMap<>();
    private final Map<Long, ModelEpoch> epochs = new LinkedHashMap<>();
    private final List<ModelBatch> committed = new ArrayList<>();
    private final Sightings sightings = new Sightings();
    private final VoterSets voterSets;
    private boolean anySeal;
    private boolean commitsMayBeMissing;
    private @Nullable String guaranteesVoidReason;

    /** Creates the model of a new cluster of {@code size} peers, numbered from 1. */
    public Model(int size, List<? extends Observer> observers) {
        this(size, size, observers);
    }

    /** Creates the model of {@code size} peers, of which the first {@code founders} bootstrap the cluster. */
    public Model(int size, int founders, List<? extends Observer> observers) {
        this.voterSets = new VoterSets(this, founders);
        this.peers = new ModelPeer[size + 1];
        this.observer = new Observers(observers);
        for (int id = 1; id <= size; id++) {
            peers[id] = new ModelPeer(id, root);
        }
        byLast.put(new NumberKey(Zxid.NONE.value()), root);
        committed.add(root);
        observer.attach(this);
    }

    /** Returns the observers, for reporting events that do not change the model. */
    public Observer listeners() {
        return observer;
    }

    /** Returns the number of peers, including observers. */
    public int size() {
        return peers.length - 1;
    }

    /** Returns the peer with this id. */
    public ModelPeer peer(int id) {
        return peers[id];
    }

    /** Returns all peers, ordered by id. */
    public List<ModelPeer> peers() {
        return Arrays.asList(peers).subList(1, peers.length);
    }

    /** Returns the current and possible future sets of voters. */
    public VoterSets voterSets() {
        return voterSets;
    }

    /** Returns the last committed batch. */
    public ModelBatch committed() {
        return committed.getLast();
    }

    /** Whether this batch is committed. */
    public boolean isCommitted(ModelBatch batch) {
        return batch.depth() < committed.size() && committed.get(batch.depth()) == batch;
    }

    /** Returns the batch that ends at {@code zxid}, or null if none was created. */
    public @Nullable ModelBatch endingWith(Zxid zxid) {
        return byLast.get(new NumberKey(zxid.value()));
    }

    /** Returns the epoch, or null if its epoch record was never created. */
    public @Nullable ModelEpoch epoch(long epoch) {
        return epochs.get(epoch);
    }

    /** Whether a quorum of intact directories would remain if {@code peer} lost its directory. */
    public boolean mayForget(ModelPeer peer) {
        return voterSets.keepMajorities(peer);
    }

    /**
     * Whether the sender's directory is a voting member for a peer that holds {@code history}. Rule M1 applies to
     * the newest sealed or committed configuration and all later ones. Before the first seal, every directory is.
     */
    public boolean counts(Sender sender, ModelBatch history) {
        return counts(sender.peer().peerId(), sender.storage(), history);
    }

    /** Like {@link #counts(Sender, ModelBatch)}, for any directory of a peer. */
    public boolean counts(PeerId peer, StorageId storage, ModelBatch history) {
        return !history.sealed() || Quorums.registers(decidingConfigurations(history), peer, storage);
    }

    /** Whether these peers are a quorum for {@code history}. Until it has a seal, all founders are needed (rule B3). */
    public boolean isQuorum(Set<PeerId> peers, ModelBatch history) {
        return history.sealed() ? isMajority(peers, history) : peers.containsAll(voterSets.founders());
    }

    /** Whether these peers are a majority of each deciding configuration, or of the founders before the first seal. */
    public boolean isMajority(Set<PeerId> peers, ModelBatch history) {
        if (!history.sealed()) {
            return Quorums.isMajority(peers, voterSets.founders());
        }
        for (Configuration configuration : decidingConfigurations(history)) {
            if (!Quorums.isMajority(peers, configuration.voters().keySet())) {
                return false;
            }
        }
        return true;
    }

    /** Returns what running processes have observed about other directories. */
    public Sightings sightings() {
        return sightings;
    }

    /**
     * Records that a quorum included a rolled-back directory that none of its members could detect. The guarantees no
     * longer apply, and the run must end.
     */
    public void beyond(String reason) {
        guaranteesVoidReason = guaranteesVoidReason == null ? reason : guaranteesVoidReason;
    }

    /** Returns why the guarantees no longer apply, or null while they do. */
    public @Nullable String beyond() {
        return guaranteesVoidReason;
    }

    /** Whether any seal was created. */
    public boolean anySeal() {
        return anySeal;
    }

    /**
     * Returns the quorum size for {@code batch}. Until its history contains a seal, all voters are needed (rule B3).
     */
    public static int quorum(ModelBatch batch, int size) {
        return batch.sealed() ? size / 2 + 1 : size;
    }

    /**
     * Returns the configurations whose quorums must hold {@code batch}, newest first, back to the newest one that is
     * sealed or committed. A leader may require more of them, because it may know less and have a longer log. Whatever
     * a leader considers committed is therefore committed in the model.
     */
    List<Configuration> decidingConfigurations(ModelBatch batch) {
        List<Configuration> deciding = new ArrayList<>();
        for (ModelBatch at = batch.configured(); at != null; ) {
            Configuration configuration = at.configuration();
            if (configuration != null) {
                deciding.add(configuration);
            }
            if (!batch.sealed() || at.last().equals(batch.sealedConfiguration()) || isCommitted(at)) {
                break;
            }
            at = at.parent() == null ? null : at.parent().configured();
        }
        return deciding;
    }

    // ---- The log

    /** Records that {@code peer} submitted a storage operation. */
    public void asked(ModelPeer peer, long number, StoreOp op) {
        ModelBatch batch = null;
        switch (op) {
            case StoreOp.Append append -> batch = append(peer, append.batch());
            case StoreOp.Truncate truncate -> {
                ModelBatch to = requireBatch(peer, truncate.to(), "truncate to");
                truncate(peer, to, false);
                batch = to;
            }
            case StoreOp.InstallSnapshot install -> {
                batch = requireBatch(peer, install.header().zxid(), "install a snapshot at");
                truncate(peer, batch, true);
                peer.submitted.become(batch);
            }
            case StoreOp.SavePromise save -> {
                observer.promise(peer, save.promise());
                peer.promised = save.promise();
            }
            case StoreOp.Condemn _ -> {
                if (!peer.rolledBack) {
                    throw Violation.of("B9", "%s marks its directory as rolled back, but it was not", peer);
                }
            }
            case StoreOp.PublishSnapshot publish -> {
                requireBatch(peer, publish.snapshot(), "publish a snapshot at");
                observer.snapshot(peer, publish.snapshot());
            }
            case StoreOp.ReceiveChunk _ -> {}
        }
        if (!(op instanceof StoreOp.ReceiveChunk)) {
            peer.pending.add(new ModelPeer.Pending(number, op, batch));
        }
    }

    private ModelBatch append(ModelPeer peer, Batch bytes) {
        if (bytes.first().counter() == 0
                && peer.promised.equals(new Promise(bytes.first().epoch(), PeerId.of(peer.id())))) {
            observer.opensEpoch(peer, bytes.first().epoch());
        }
        ModelBatch tip = peer.submitted.tip();
        ModelBatch batch = byFirst.get(new NumberKey(bytes.first().value()));
        observer.appending(peer, bytes, batch);
        boolean made = batch == null;
        if (batch == null) {
            batch = ModelBatch.after(tip, bytes, peer.id());
            byFirst.put(new NumberKey(bytes.first().value()), batch);
            ModelBatch same = byLast.put(new NumberKey(bytes.last().value()), batch);
            if (same != null) {
                throw Violation.of("S2", "%s appends %s, but %s already ends at that zxid", peer, bytes, same);
            }
            if (batch.isEpochRecord()) {
                epochs.put(batch.epoch(), new ModelEpoch(batch));
            } else {
                ModelEpoch epoch = epochs.get(batch.epoch());
                if (epoch == null || epoch.tip() != tip || epoch.leader() != peer.id()) {
                    throw Violation.of("S2", "%s creates %s, which does not continue its own epoch", peer, batch);
                }
                epoch.add(batch);
            }
            anySeal |= batch.seals();
            voterSets.created(batch);
        }
        if (made) {
            observer.broadcast(peer, batch);
        }
        peer.submitted.append(batch);
        observer.append(peer, batch);
        return batch;
    }

    private void truncate(ModelPeer peer, ModelBatch to, boolean snapshot) {
        if (!snapshot && !peer.submitted.contains(to)) {
            throw Violation.of("S14", "%s truncates to %s, which its log does not hold", peer, to);
        }
        while (!to.hasBefore(peer.submitted.tip())) {
            ModelBatch removed = peer.submitted.removeTip();
            observer.remove(peer, removed, peer.promised.epoch(), to, snapshot);
        }
    }

    private ModelBatch requireBatch(ModelPeer peer, Zxid zxid, String what) {
        ModelBatch batch = byLast.get(new NumberKey(zxid.value()));
        if (batch == null) {
            throw Violation.of("S1", "%s tries to %s %s, but no batch ends there", peer, what, zxid);
        }
        return batch;
    }

    /** Records that all operations of {@code peer} up to {@code number} are durable. */
    public void durable(ModelPeer peer, long number) {
        while (!peer.pending.isEmpty() && peer.pending.peek().number() <= number) {
            ModelPeer.Pending done = peer.pending.remove();
            perform(peer.durable, done);
            if (done.op() instanceof StoreOp.SavePromise save) {
                peer.durablePromise = save.promise();
            }
            peer.markedRolledBack |= done.op() instanceof StoreOp.Condemn;
            count(peer);
        }
        peer.recoverIfRegistered();
        observer.durable(peer);
    }

    private static void perform(ModelLog log, ModelPeer.Pending done) {
        ModelBatch batch = done.batch();
        if (batch == null) {
            return;
        }
        if (done.op() instanceof StoreOp.Append) {
            log.append(batch);
        } else {
            log.become(batch);
        }
    }

    private void count(ModelPeer peer) {
        ModelBatch tip = peer.durable.tip();
        ModelEpoch epoch = epochs.get(tip.epoch());
        if (epoch == null || peer.durablePromise.epoch() != tip.epoch() || peer.storage == null || peer.rolledBack) {
            return;
        }
        epoch.hold(peer.storage, tip);
        for (ModelBatch next = epoch.nextCommitted(this); next != null; next = epoch.nextCommitted(this)) {
            commit(next, epoch.epoch());
        }
    }

    private void commit(ModelBatch batch, long epoch) {
        if (isCommitted(batch)) {
            return;
        }
        List<ModelBatch> path = new ArrayList<>();
        for (ModelBatch at = batch; at != null && at.depth() >= committed.size(); at = at.parent()) {
            path.add(at);
        }
        ModelBatch joint = path.isEmpty() ? batch : path.getLast().parent();
        if (joint != committed()) {
            throw Violation.of(
                    "S20",
                    "a quorum holds %s in epoch %d, but it diverges from the committed history ending at %s",
                    batch,
                    epoch,
                    committed());
        }
        for (int i = path.size() - 1; i >= 0; i--) {
            ModelBatch next = path.get(i);
            next.committedIn(epoch);
            committed.add(next);
            observer.committed(next, epoch);
        }
    }

    // ---- Processes

    /**
     * Checks that recovery of the directory of {@code peer}, or of a copy, found a legal state. Does not change the
     * model.
     *
     * @param content the readable log
     */
    public void mayRecover(ModelPeer peer, Recovered found, List<Batch> content) {
        ModelBatch tip = requireBatch(peer, found.range().last(), "recover a log that ends at");
        if (RecoveryCheck.checkReplaced(peer, found)) {
            if (tip != root || !found.promise().equals(Promise.NONE)) {
                throw Violation.of(
                        "Recovery",
                        "%s starts a new directory that is not empty: %s %s",
                        peer,
                        tip.last(),
                        found.promise());
            }
        } else {
            RecoveryCheck.outcomeOfPending(peer, tip, found.promise());
        }
        RecoveryCheck.content(peer, found, tip, content);
        RecoveryCheck.configurations(peer, found, tip);
    }

    /** Like {@link #mayRecover}, but returns false instead of throwing. */
    public boolean isLeftByCrash(ModelPeer peer, Recovered found, List<Batch> content) {
        try {
            mayRecover(peer, found, content);
            return true;
        } catch (Violation _) {
            return false;
        }
    }

    /** Records that a process of {@code peer} has recovered its directory. {@code content} is the readable log. */
    public void recovered(ModelPeer peer, Recovered found, List<Batch> content) {
        mayRecover(peer, found, content);
        if (RecoveryCheck.checkReplaced(peer, found)) {
            wiped(peer);
        }
        ModelBatch tip = requireBatch(peer, found.range().last(), "recover a log that ends at");
        peer.storage = found.storage();
        peer.pending.clear();
        peer.durable.become(tip);
        peer.submitted.become(tip);
        peer.promised = found.promise();
        peer.durablePromise = found.promise();
        peer.role = Role.LOOKING;
        peer.alive = true;
        ModelBatch applied = root;
        if (found.snapshot() != null) {
            applied = requireBatch(peer, found.snapshot().zxid(), "start from a snapshot at");
        }
        peer.applied = applied;
        peer.recoverIfRegistered();
        count(peer);
        observer.recovered(peer);
    }

    /** Records the settings of a starting process of {@code peer}. */
    public void runsAs(ModelPeer peer, PeerId id, boolean dialOnly) {
        peer.peerId = id;
        peer.dialOnly = dialOnly;
    }

    /** Records that the process of {@code peer} has ended. */
    public void crashed(ModelPeer peer) {
        peer.alive = false;
        peer.role = Role.LOOKING;
        sightings.forget(peer);
        voterSets.crashed(peer);
        observer.crashed(peer);
    }

    /** Records that the directory of {@code peer} was wiped. */
    public void wiped(ModelPeer peer) {
        peer.storage = null;
        peer.impaired = true;
        peer.corrupt = false;
        peer.rolledBack = false;
        peer.markedRolledBack = false;
        peer.pending.clear();
        peer.durable.become(root);
        peer.submitted.become(root);
        peer.promised = Promise.NONE;
        peer.durablePromise = Promise.NONE;
        peer.applied = root;
        observer.durable(peer);
    }

    /**
     * Records that the directory of {@code peer} is corrupt. The peer may quarantine it and start with an empty one.
     */
    public void corrupted(ModelPeer peer) {
        peer.corrupt = true;
    }

    /** Records that the directory of {@code peer} was fully read and found intact. */
    public void foundIntact(ModelPeer peer) {
        peer.corrupt = false;
    }

    /**
     * Records that the directory of a stopped peer was replaced by an older copy. The model no longer counts it in any
     * quorum.
     *
     * @param last the end of the copy's log
     * @param promise the copy's accepted epoch
     */
    public void rolledBack(ModelPeer peer, Zxid last, Promise promise) {
        ModelBatch tip = requireBatch(peer, last, "roll back to");
        peer.rolledBack = true;
        peer.markedRolledBack = false;
        commitsMayBeMissing = true;
        peer.pending.clear();
        peer.durable.become(tip);
        peer.submitted.become(tip);
        peer.promised = promise;
        peer.durablePromise = promise;
        peer.applied = root;
        observer.rolledBack(peer);
        observer.durable(peer);
    }

    /** Records that {@code by} connected to a process, and the state that this process recovered. */
    public void meets(ModelPeer by, Sender theirs, Opening found) {
        sightings.meets(by, theirs, found);
    }

    /** Records that {@code to} is about to process a message. */
    public void delivered(ModelPeer to, Sender from, Message message) {
        observer.delivered(to, from, message);
        sightings.delivered(to, from, message);
    }

    /** Records that the message just delivered was dropped. */
    public void dropped(Message message) {
        sightings.dropped(message);
    }

    /**
     * Records that the lost directory of a stopped peer was restored.
     *
     * @param last the end of its log
     * @param promise its accepted epoch
     */
    public void putBack(ModelPeer peer, Zxid last, Promise promise) {
        wiped(peer);
        ModelBatch tip = requireBatch(peer, last, "restore a log that ends at");
        peer.durable.become(tip);
        peer.submitted.become(tip);
        peer.promised = promise;
        peer.durablePromise = promise;
        observer.durable(peer);
    }

    /** Records an imminent loss of quorum. A peer may then know of a commit that no remaining directory holds. */
    public void lossesBeyondTheBudget() {
        commitsMayBeMissing = true;
    }

    // ---- Peer actions

    /** Records a role change. */
    public void role(ModelPeer peer, Role from, Role to, Reason reason) {
        if (reason == Reason.COMMIT_MISSING && !commitsMayBeMissing) {
            throw Violation.of("S7", "%s reports a missing commit without a rollback or a loss of quorum", peer);
        }
        peer.role = to;
        observer.role(peer, from, to);
    }

    /** Records that a peer passed a batch to its apply thread. */
    public void queuedForApply(ModelPeer peer, Batch bytes) {
        ModelBatch batch = requireBatch(peer, bytes.last(), "apply");
        if (batch.parent() == null || !batch.holds(bytes)) {
            throw Violation.of("S1", "%s applies %s with bytes that differ from the original", peer, bytes);
        }
        observer.handedOver(peer, batch);
    }

    /** Records that a state machine applied a batch. */
    public void applied(ModelPeer peer, Batch bytes, long digest) {
        ModelBatch batch = requireBatch(peer, bytes.last(), "apply");
        observer.applied(peer, batch, digest);
        peer.applied = batch;
    }

    /** Records that a state machine was restored from a snapshot. */
    public void restored(ModelPeer peer, Zxid zxid, long digest) {
        ModelBatch batch = requireBatch(peer, zxid, "restore");
        observer.restored(peer, batch, digest);
        peer.applied = batch;
    }
}
