package io.zab.testkit.duty;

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
 * leader. The quorum may need it. A dial-only observer waits until the leader is established.
 */
final class FollowsAnnouncedLeader extends PeerInvariant {

    private final Map<PeerId, Long> leftAt = new LinkedHashMap<>();

    FollowsAnnouncedLeader(Situation situation) {
        super(situation, "election");
    }

    @Override
    void turns(Reason reason, @Nullable PeerId leader) {
        if (it.term.role == Role.FOLLOWING) {
            leftAt.put(it.term.leader, it.now);
        }
    }

    @Override
    void stays() {
        if (!it.term.elects) {
            return;
        }
        for (Link link : it.links) {
            Message.Notify notification = link.latest;
            if (notification != null
                    && link.peer.equals(notification.leader())
                    && notification.epoch() > it.log.promise().epoch()
                    && (it.settings.listens() || notification.state() == PeerState.LEADING_ESTABLISHED)
                    && it.isTwoWay(link)
                    && !hasJustLeft(link.peer)) {
                throw broken("does not follow %s, which leads epoch %d", link, notification.epoch());
            }
        }
    }

    private boolean hasJustLeft(PeerId leader) {
        Long then = leftAt.get(leader);
        return then != null && !it.isPast(then, it.timings.followerTimeout());
    }
}
