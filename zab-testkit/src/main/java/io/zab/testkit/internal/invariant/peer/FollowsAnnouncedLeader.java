package io.zab.testkit.internal.invariant.peer;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.message.Message;
import io.zab.message.PeerState;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A looking peer follows a connected leader whose epoch is above its accepted epoch, unless it has just left that
 * leader. The quorum may need it. A dial-only observer and an empty join-only peer wait until the leader
 * is established (rules O2 and B11.2).
 */
final class FollowsAnnouncedLeader extends PeerInvariant {

    private final Map<PeerId, Long> leftAt = new LinkedHashMap<>();

    FollowsAnnouncedLeader(ProcessState situation) {
        super(situation, "election");
    }

    @Override
    void onRoleEnd(Reason reason, @Nullable PeerId leader) {
        if (state.period.role == Role.FOLLOWING) {
            leftAt.put(state.period.leader, state.now);
        }
    }

    @Override
    void afterRound() {
        if (!state.period.isElecting) {
            return;
        }
        boolean joinsDiscovery = state.settings.listens() && !state.mustAbstain();
        for (Link link : state.links) {
            Message.Notify notification = link.latest;
            if (notification != null
                    && link.peer.equals(notification.leader())
                    && notification.epoch() > state.log.promise().epoch()
                    && (joinsDiscovery || notification.state() == PeerState.LEADING_ESTABLISHED)
                    && state.isTwoWay(link)
                    && !hasJustLeft(link.peer)) {
                throw broken("does not follow %s, which leads epoch %d", link, notification.epoch());
            }
        }
    }

    private boolean hasJustLeft(PeerId leader) {
        Long then = leftAt.get(leader);
        return then != null && !state.isPast(then, state.timings.followerTimeout());
    }
}
