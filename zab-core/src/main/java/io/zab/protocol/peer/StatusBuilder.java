package io.zab.protocol.peer;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.message.StorageId;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.PeerStatus.Other;
import io.zab.protocol.follower.Following;
import io.zab.protocol.leader.Leading;
import io.zab.protocol.state.Links;
import io.zab.protocol.state.MembersView;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.state.PeerRole;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Copies the state of a peer and its role into a {@link PeerStatus}. */
final class StatusBuilder {
    private StatusBuilder() {}

    static PeerStatus status(PeerContext context, PeerRole role, boolean ready) {
        boolean established = role instanceof Leading leading && leading.established()
                || role instanceof Following following && following.upToDate();
        boolean bootstrapped = context.membership().formed();
        return new PeerStatus(
                role.role(),
                role.leader(),
                role.epoch(),
                established,
                context.promise().epoch(),
                context.history.last(),
                context.history.durable(),
                context.history.committed(),
                context.feed.applied(),
                ready,
                bootstrapped ? context.isVoter() : context.settings.listens(),
                bootstrapped,
                context.clusterId(),
                context.submissions.unsettled(),
                context.barriers.unanswered(),
                others(context.membership().ids(), context, role),
                ready ? null : notReadyReason(context, role, established) + context.catchUp.describeReplay(),
                MembersView.of(context));
    }

    /** The state of these peers, except this one. */
    static List<Other> others(Collection<PeerId> peers, PeerContext context, PeerRole role) {
        List<Other> others = new ArrayList<>();
        for (PeerId peer : peers) {
            if (!peer.equals(context.self)) {
                others.add(other(peer, context, role));
            }
        }
        return others;
    }

    private static String notReadyReason(PeerContext context, PeerRole role, boolean established) {
        return established && context.submissions.resendBarrierPassed()
                ? "waiting for this process's registration record to be applied"
                : role.notReadyReason();
    }

    private static Other other(PeerId peer, PeerContext context, PeerRole role) {
        Links.Link link = context.links.to(peer);
        Leading.Progress follower = role instanceof Leading leading ? leading.progressOf(peer) : null;
        StorageId storage = follower != null ? follower.storage() : link != null ? link.storage : null;
        return new Other(
                peer,
                link != null,
                link == null ? -1 : context.protocolNanos() - link.lastHeard(),
                follower == null ? null : follower.match(),
                role.role() != Role.LEADING || storage == null || isVoter(peer, storage, context),
                follower != null && follower.upToDate(),
                follower != null ? follower.diskWaitNanos() : role.diskWaitNanosOf(peer));
    }

    /** A rolled-back directory is not a voting member, even if the log registers it (rule B9). */
    private static boolean isVoter(PeerId peer, StorageId storage, PeerContext context) {
        return context.membership().isVoter(peer, storage) && !context.rollbackTracker.isRolledBack(peer, storage);
    }
}
