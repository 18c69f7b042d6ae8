package io.zab.testkit.internal.invariant.cluster;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.message.Message;
import io.zab.message.PeerState;
import io.zab.testkit.internal.model.ModelPeer;
import io.zab.testkit.internal.model.Sender;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * No peer casts a vote that can only waste time. Each rule is checked against what the peer received on its current
 * links:
 *
 * <ul>
 *   <li>A candidate is connected both ways to a majority (Q-guard).
 *   <li>A peer votes only for a candidate that it is connected to both ways (R-guard). If it is a candidate itself, the
 *       other's history must not be older.
 *   <li>A peer follows only a leader that reported that it leads, and that hears the peer.
 * </ul>
 *
 * <p>Only changes in a notification are checked. A vote for the target of a leadership transfer is exempt.
 */
final class VotesGoToViableCandidates extends Predicate {
    /** What a peer has received on one link. */
    private static final class LinkState {
        private @Nullable SortedSet<PeerId> isAnswered;
        private Message.@Nullable Notify latest;

        /** Until the other side reports otherwise, the handshake proves that the link works both ways. */
        boolean isTwoWay(PeerId self) {
            return isAnswered == null || isAnswered.contains(self);
        }
    }

    private record Pair(int self, PeerId other) {}

    private final Map<Pair, LinkState> linkStates = new LinkedHashMap<>();
    private final Set<Pair> named = new LinkedHashSet<>();
    private final Map<Integer, Message.Notify> notifications = new LinkedHashMap<>();

    VotesGoToViableCandidates() {
        super("election");
    }

    @Override
    public void linked(ModelPeer peer, PeerId other, boolean up) {
        linkStates.remove(new Pair(peer.id(), other));
        if (up) {
            linkStates.put(new Pair(peer.id(), other), new LinkState());
        }
    }

    @Override
    public void crashed(ModelPeer peer) {
        linkStates.keySet().removeIf(pair -> pair.self == peer.id());
        named.removeIf(pair -> pair.self == peer.id());
        notifications.remove(peer.id());
    }

    @Override
    public void delivered(ModelPeer to, Sender from, Message message) {
        LinkState linkState = linkStates.get(new Pair(to.id(), from.peer().peerId()));
        if (linkState == null) {
            return;
        }
        if (message instanceof Message.LinkPing ping) {
            linkState.isAnswered = ping.heard();
        } else if (message instanceof Message.TimedPing ping) {
            linkState.isAnswered = ping.heard();
        } else if (message instanceof Message.Notify notify) {
            linkState.isAnswered = notify.heard();
            linkState.latest = notify;
        } else if (message instanceof Message.HandOver transferLeadership) {
            named.add(new Pair(to.id(), transferLeadership.target()));
        }
    }

    @Override
    public void turned(ModelPeer peer, Role to, Reason reason, @Nullable PeerId leader) {
        notifications.remove(peer.id());
        LinkState linkState = leader == null ? null : linkStates.get(new Pair(peer.id(), leader));
        if (leader == null || linkState == null) {
            return;
        }
        if (reason == Reason.FOUND_LEADER) {
            Message.Notify word = linkState.latest;
            check(
                    word != null
                            && (word.state() == PeerState.LEADING_PROSPECTIVE
                                    || word.state() == PeerState.LEADING_ESTABLISHED),
                    "%s follows peer %s, which has not reported that it leads",
                    peer,
                    leader);
            check(linkState.isTwoWay(peer.peerId()), "%s follows peer %s, which does not hear it", peer, leader);
        } else if (reason == Reason.HANDED_OVER) {
            linkState.latest = null; // Its claim to lead is outdated.
        }
    }

    @Override
    public void send(ModelPeer from, PeerId to, Message message) {
        if (message instanceof Message.HandOver transferLeadership) {
            named.add(new Pair(from.id(), transferLeadership.target()));
        } else if (message instanceof Message.Notify now && now.state() == PeerState.LOOKING) {
            Message.Notify before = notifications.put(from.id(), now);
            if (now.candidate() && (before == null || !before.candidate())) {
                checkCandidate(from, now);
            }
            PeerId vote = now.vote();
            if (vote != null && (before == null || !vote.equals(before.vote()))) {
                checkVote(from, now, vote);
            }
        }
    }

    private void checkCandidate(ModelPeer from, Message.Notify now) {
        PeerId self = PeerId.of(from.id());
        Set<PeerId> touched = new TreeSet<>();
        touched.add(self);
        for (PeerId other : now.heard()) {
            LinkState linkState = linkStates.get(new Pair(from.id(), other));
            if (linkState == null || linkState.isTwoWay(self)) {
                touched.add(other);
            }
        }
        check(
                model().isMajority(touched, from.submitted().tip()),
                "%s is a candidate, but is connected both ways only to peers %s",
                from,
                touched);
    }

    private void checkVote(ModelPeer from, Message.Notify now, PeerId vote) {
        Pair pair = new Pair(from.id(), vote);
        LinkState linkState = linkStates.get(pair);
        if (linkState == null || named.contains(pair)) {
            return;
        }
        Message.Notify theirs = linkState.latest;
        check(theirs != null && theirs.candidate(), "%s votes for peer %s, which is not a candidate", from, vote);
        check(linkState.isTwoWay(PeerId.of(from.id())), "%s votes for peer %s, which does not hear it", from, vote);
        check(
                theirs == null
                        || !now.candidate()
                        || !theirs.own().last().isBefore(now.own().last()),
                "%s votes for peer %s, whose history is older",
                from,
                vote);
    }
}
