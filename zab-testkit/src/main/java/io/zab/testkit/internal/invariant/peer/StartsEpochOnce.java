package io.zab.testkit.internal.invariant.peer;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.message.HistoryRange;
import io.zab.message.Message;
import io.zab.message.StorageId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A leader does not start an epoch if a follower shows that an earlier process already started it, or if no quorum
 * could follow it.
 */
final class StartsEpochOnce extends PeerInvariant {

    /** The directories that had a session in this term, and may therefore have accepted the epoch from it. */
    private final Set<StorageId> admitted = new LinkedHashSet<>();

    StartsEpochOnce(ProcessState situation) {
        super(situation, "B10");
    }

    @Override
    void onRoleEnd(Reason reason, @Nullable PeerId leader) {
        admitted.clear();
    }

    @Override
    void afterReceive(Link from, Message message) {
        if (!(message instanceof Message.FollowerInfo info) || from.session == null) {
            return;
        }
        long epoch = state.period.epoch;
        boolean acceptedWithoutOffer =
                admitted.add(from.process.storage()) && info.promise().epoch() == epoch;
        if (state.log.last().epoch() < epoch
                && (acceptedWithoutOffer || info.last().epoch() == epoch)) {
            throw broken(
                    "is about to reuse epoch %d: %s connected with accepted epoch %s and a log up to %s",
                    epoch, from, info.promise(), info.last());
        }
    }

    @Override
    void onFailoverStep(FailoverStep.Kind kind, @Nullable PeerId other) {
        if (kind == FailoverStep.Kind.HISTORY_FIXED) {
            HistoryRange history = state.log.range();
            List<PeerId> able = state.period.promises.values().stream()
                    .filter(each -> each.rejection != Message.Rejection.ROLLED_BACK)
                    .filter(each -> each.promise().commits().stream().noneMatch(history::lacks))
                    .map(each -> each.peer)
                    .toList();
            if (!state.isMajority(able.stream())) {
                throw broken("starts an epoch that only peers %s can follow", able);
            }
        }
    }
}
