package io.zab.testkit.internal.model;

import io.zab.PeerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks every set of voters that a quorum may still be needed of: those of the configurations that are or may become
 * active, and those that unfinished requests may lead to. The fault budget keeps a majority of each intact.
 */
public final class VoterSets {
    private final Model model;
    private final SortedSet<PeerId> founders = new TreeSet<>();
    private final List<ModelBatch> configurations = new ArrayList<>();
    private final List<ModelChange> requests = new ArrayList<>();
    private int requested;
    private boolean everChanged;

    VoterSets(Model model, int founders) {
        this.model = model;
        for (int id = 1; id <= founders; id++) {
            this.founders.add(PeerId.of(id));
        }
    }

    /** Returns the voters that bootstrap the cluster. */
    public SortedSet<PeerId> founders() {
        return Collections.unmodifiableSortedSet(founders);
    }

    /** Returns the voters of the newest committed configuration, or the founders if there is none. */
    public Set<PeerId> committed() {
        return model.committed().configuration() == null
                ? founders()
                : model.committed().voters();
    }

    /** Whether any leader has appended a voter change. */
    public boolean everChanged() {
        return everChanged;
    }

    /** Whether a log may hold a voter change whose seal is not committed. */
    public boolean isChanging() {
        return logged().size() > 1;
    }

    void created(ModelBatch batch) {
        if (batch.rebinds()) {
            configurations.add(batch);
            everChanged |= batch.changesVoters();
        }
    }

    // ---- Requests

    /** Records a request that {@code peer} receives. */
    public ModelChange request(ModelPeer peer, SortedSet<PeerId> added, SortedSet<PeerId> removed) {
        ModelChange change = new ModelChange(
                ++requested, peer.id(), added, removed, model.committed().sealedConfigured());
        requests.add(change);
        return change;
    }

    /** Records that a request has an outcome, or that it will not be submitted after all. */
    public void finished(ModelChange change) {
        requests.remove(change);
    }

    /** Records the outcome that a peer reports, and has the invariants check it. */
    public void finished(ModelChange change, ModelChange.Result result, Set<PeerId> voters) {
        finished(change);
        model.listeners().changed(change, result, voters);
    }

    void crashed(ModelPeer peer) {
        requests.removeIf(change -> change.peer() == peer.id());
    }

    /** Returns the requests that have no outcome and whose process is running. */
    public List<ModelChange> requests() {
        return List.copyOf(requests);
    }

    // ---- The fault budget

    /** Returns all sets of voters that are or may become active. */
    public Set<Set<PeerId>> possible() {
        Set<Set<PeerId>> sets = logged();
        // Requests may take effect in any order.
        for (int pass = 0; pass < requests.size(); pass++) {
            for (ModelChange change : requests) {
                List.copyOf(sets).forEach(voters -> sets.add(change.applyTo(voters)));
            }
        }
        sets.removeIf(Set::isEmpty);
        return sets;
    }

    private Set<Set<PeerId>> logged() {
        ModelBatch last = model.committed();
        ModelBatch settled = last.sealedConfigured();
        Set<Set<PeerId>> sets = new LinkedHashSet<>();
        sets.add(settled == null ? founders() : settled.voters());
        for (ModelBatch each : configurations) {
            boolean live = model.isCommitted(each)
                    ? settled == null || each.depth() > settled.depth()
                    : each.last().isAfter(last.last());
            if (live) {
                sets.add(each.voters());
            }
        }
        return sets;
    }

    /** Whether this peer is in any {@linkplain #possible possible} set. */
    public boolean mayVote(ModelPeer peer) {
        return possible().stream().anyMatch(voters -> voters.contains(PeerId.of(peer.id())));
    }

    /** Whether this peer is in every {@linkplain #possible possible} set. */
    public boolean surelyVotes(ModelPeer peer) {
        return possible().stream().allMatch(voters -> voters.contains(PeerId.of(peer.id())));
    }

    /** Whether each possible set has a majority of intact directories, apart from that of {@code lost}. */
    public boolean keepMajorities(@Nullable ModelPeer lost) {
        Set<PeerId> intact = new TreeSet<>();
        for (ModelPeer peer : model.peers()) {
            if (peer != lost && !peer.impaired()) {
                intact.add(PeerId.of(peer.id()));
            }
        }
        return possible().stream().allMatch(voters -> Quorums.isMajority(intact, voters));
    }

    /** Forgets the lost directories of observers. A later change registers the directory that they have then. */
    public void forgetLossesOfObservers() {
        for (ModelPeer peer : model.peers()) {
            peer.impaired = peer.impaired && mayVote(peer);
        }
    }
}
