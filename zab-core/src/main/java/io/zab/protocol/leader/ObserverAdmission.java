package io.zab.protocol.leader;

import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.protocol.PeerSettings;
import io.zab.protocol.state.Links;
import io.zab.protocol.state.PeerContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a leader accepts an observer, and opens the sessions of dial-only nodes (rules O1 to O3). These
 * bypass {@link Discovery} and the rollback checks: no quorum depends on them, so they need no state beyond their
 * session.
 */
final class ObserverAdmission {
    private final PeerContext context;
    private final Followers followers;

    ObserverAdmission(PeerContext context, Followers followers) {
        this.context = context;
        this.followers = followers;
    }

    /**
     * Why an established leader cannot take this peer at present, or null. A prospective leader must not ask, because
     * the history that it adopts may make the peer a voter (rule M6).
     */
    @Nullable
    String refusal(Links.Link link) {
        if (context.membership().hasVoterId(link.peer)) {
            return link.listens
                    ? null
                    : "this observer has the id " + link.peer + ", which belongs to a voter. Give it another id";
        }
        List<PeerId> levelOne = context.levelOneVoters();
        if (!levelOne.isEmpty()) {
            return context.effects.nameSettings(ChangeGuards.upgradeAdvice(levelOne));
        }
        long observers = followers.all().stream()
                .filter(follower -> follower != followers.own() && followers.isObserver(follower))
                .count();
        if (observers >= PeerSettings.OBSERVERS_MAX) {
            return "the leader already serves " + PeerSettings.OBSERVERS_MAX
                    + " observers, which is the limit. Stop one of them, or run a second cluster";
        }
        // Voters are never refused, so those that are down keep their share.
        long followerCount = observers + context.membership().ids().size() - 1;
        return followerCount + (link.listens ? 0 : PeerSettings.NEW_VOTERS_RESERVE)
                        < context.settings.limits().followersMax()
                ? null
                : "the leader serves " + observers
                        + " observers and has no memory for another. Increase the heap (-Xmx)"
                        + " or the " + context.effects.nameSettings("memoryBudget(...)")
                        + " of the voters, or stop an observer";
    }

    /** Offers the established epoch to a dial-only node. The leader never gives up its epoch for one. */
    void admitDialOnly(Links.Link link, Message.FollowerInfo info, long epoch) {
        if (info.promise().epoch() > epoch) {
            followers.refuse(
                    link.peer,
                    info.session(),
                    Message.Rejection.EPOCH_TOO_OLD,
                    "this observer has accepted epoch " + info.promise() + ", but the leader's epoch is " + epoch
                            + ". If this persists, delete the observer's data directory");
            return;
        }
        FollowerProgress follower = followers.open(link, info);
        follower.epochOffered = true;
        context.sendOnceDurable(link.peer, new Message.NewEpoch(follower.session, epoch));
    }
}
