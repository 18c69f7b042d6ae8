package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.message.StorageId;
import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelChange;
import io.zab.testkit.internal.model.ModelPeer;
import io.zab.testkit.internal.model.Observer;
import io.zab.testkit.internal.model.VoterSets;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Counts the {@link MembershipEvent}s that the model shows. */
final class MembershipCounter implements Observer {
    private final Coverage coverage;
    private final Set<StorageId> joined = new TreeSet<>();
    private @Nullable Model model;

    MembershipCounter(Coverage coverage) {
        this.coverage = coverage;
    }

    @Override
    public void attach(Model watched) {
        model = watched;
    }

    private static int payloadLimit(ModelBatch batch) {
        return Objects.requireNonNull(batch.configuration()).payloadBytesMax();
    }

    private void count(MembershipEvent event, boolean happened) {
        if (happened) {
            coverage.hit(event);
        }
    }

    @Override
    public void committed(ModelBatch batch, long epoch) {
        ModelBatch change = batch.seals() ? batch.sealedConfigured() : null;
        count(
                MembershipEvent.PAYLOAD_LIMIT_RAISED,
                change != null
                        && change.rebinds()
                        && payloadLimit(change) > payloadLimit(Objects.requireNonNull(change.parent())));
        if (change == null || !change.changesVoters()) {
            return;
        }
        Set<PeerId> before = Objects.requireNonNull(change.parent()).voters();
        Set<PeerId> after = change.voters();
        coverage.hit(MembershipEvent.CHANGE_COMMITTED);
        count(MembershipEvent.VOTER_ADDED, after.containsAll(before));
        count(MembershipEvent.VOTER_REMOVED, before.containsAll(after));
        count(MembershipEvent.VOTER_REPLACED, !after.containsAll(before) && !before.containsAll(after));
        count(MembershipEvent.GREW_FROM_ONE_TO_THREE, before.size() == 1 && after.size() == 3);
        count(MembershipEvent.LEADER_REMOVED, !after.contains(PeerId.of(change.leader())));
        count(MembershipEvent.CHANGE_INHERITED, change.epoch() != batch.epoch());
    }

    @Override
    public void remove(ModelPeer peer, ModelBatch removed, long epoch, ModelBatch becomes, boolean snapshot) {
        count(MembershipEvent.CHANGE_TRUNCATED, removed.changesVoters());
    }

    @Override
    public void crashed(ModelPeer peer) {
        VoterSets sets = Objects.requireNonNull(model).voterSets();
        count(MembershipEvent.CRASH_DURING_CHANGE, sets.isChanging() && sets.mayVote(peer));
    }

    @Override
    public void established(ModelPeer peer, long epoch) {
        count(
                MembershipEvent.REMOVED_VOTER_ESTABLISHED,
                !peer.isVoterIn(peer.submitted().tip()));
    }

    @Override
    public void changed(ModelChange change, ModelChange.Result result, Set<PeerId> voters) {
        coverage.hit(
                switch (result) {
                    case APPLIED -> MembershipEvent.REQUEST_SUCCEEDED;
                    case NOT_APPLIED -> MembershipEvent.REQUEST_REFUSED;
                    case UNKNOWN -> MembershipEvent.REQUEST_UNKNOWN;
                });
    }

    @Override
    public void applied(ModelPeer peer, ModelBatch batch, long digest) {
        count(MembershipEvent.OBSERVER_JOINED, peer.dialOnly() && joined.add(Objects.requireNonNull(peer.storage())));
    }

    @Override
    public void restored(ModelPeer peer, ModelBatch at, long digest) {
        applied(peer, at, digest);
    }
}
