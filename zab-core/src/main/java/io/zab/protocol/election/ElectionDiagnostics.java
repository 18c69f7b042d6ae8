package io.zab.protocol.election;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.PeerState;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.history.Membership;
import io.zab.protocol.state.Links;
import io.zab.protocol.state.MembersView;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.sync.HistorySender;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Explains to operators why no leader can be elected yet: which peers are missing, which are not voting members, and
 * what to do.
 */
final class ElectionDiagnostics {
    private ElectionDiagnostics() {}

    static String describe(PeerContext context) {
        Membership membership = context.membership();
        String refused = context.election.rejectionReason();
        String rejection = refused == null ? "" : ". The last leader rejected this peer: " + refused;
        if (refused != null && refused.startsWith(HistorySender.NO_SNAPSHOT) && hasEstablishedLeader(context)) {
            return "this peer needs a full copy of the state" + rejection;
        }
        if (!context.settings.listens() || !membership.hasVoterId(context.self)) {
            return "this peer is an observer and waits for an established leader; it is connected to peers "
                    + context.links.recentlyHeard(context.protocolNanos()) + describeUnlinkedLeader(context)
                    + rejection;
        }
        String guard = membership.formed() ? context.soleVoterGuard.obstacle() : context.bootstrapGuard.reason();
        String obstacle = context.bootstrapGuard.obstacle();
        if (guard != null && (obstacle == null || obstacle.equals(guard))) {
            return guard + describeUnlinkedLeader(context) + rejection;
        }
        if (obstacle != null && membership.ids().size() == 1) {
            return "this peer cannot form a cluster: " + obstacle + describeUnlinkedLeader(context) + rejection;
        }
        String poorLink = refused == null ? describePoorLinkToLeader(context) : null;
        if (poorLink != null) {
            return poorLink;
        }
        String here = describeLinks(context);
        String suspensionReason = context.election.suspensionReason();
        if (refused == null && suspensionReason != null) {
            return here + ". The last attempt to lead failed: " + suspensionReason;
        }
        return here
                + (membership.formed() ? describeReplacedDirectories(context) : describeUnregisteredDirectory(context))
                + (obstacle == null ? "" : ". This peer cannot form a cluster: " + obstacle)
                + describeUnlinkedLeader(context)
                + rejection;
    }

    private static boolean hasEstablishedLeader(PeerContext context) {
        return context.links.listening().stream()
                .anyMatch(link -> link.latest() != null && link.latest().state() == PeerState.LEADING_ESTABLISHED);
    }

    /** Names the missing voters or, if enough are connected, the connected ones that hold up the election. */
    private static String describeLinks(PeerContext context) {
        Membership membership = context.membership();
        SortedSet<PeerId> known = context.links.recentlyHeard(context.protocolNanos());
        known.add(context.self);
        known.retainAll(membership.ids());
        TreeSet<PeerId> missing = new TreeSet<>(membership.ids());
        missing.removeAll(known);
        if (!membership.isQuorum(known)) {
            return known.size() + " of " + membership.ids().size() + " peers known, need " + describeQuorum(context)
                    + (membership.formed() ? " to elect a leader" : " to form the cluster") + "; waiting for peers "
                    + missing;
        }
        StringBuilder text = new StringBuilder("peers " + known + " are connected, but ")
                .append(membership.formed() ? "have elected no leader yet" : "have not formed the cluster yet");
        for (Links.Link link : context.links.listening()) {
            Message.Notify latest = link.latest();
            if (latest == null || !known.contains(link.peer) || latest.state() != PeerState.LOOKING) {
                continue;
            }
            TreeSet<PeerId> unheard = new TreeSet<>(known);
            unheard.remove(link.peer);
            unheard.removeAll(link.heardByRemote() == null ? known : link.heardByRemote());
            if (!unheard.isEmpty()) {
                text.append(". Peer " + link.peer + " receives nothing from peers " + unheard + ": check its "
                        + context.effects.nameSettings("peers(...)") + " and the network");
            } else if (latest.vote() == null) {
                text.append(". Peer " + link.peer + " votes for no peer: its own status says why");
            }
        }
        return text.toString();
    }

    private static String describeQuorum(PeerContext context) {
        Membership membership = context.membership();
        PeerMembers members = MembersView.of(context);
        return membership.isChangingVoters()
                ? "a majority of the old voters " + members.voters() + " and of the new voters "
                        + membership.newestVoters()
                : Integer.toString(membership.quorumSize());
    }

    private static @Nullable String describePoorLinkToLeader(PeerContext context) {
        for (Links.Link link : context.links.listening()) {
            PeerId leader = link.latest() == null ? null : link.latest().leader();
            if (leader != null
                    && !leader.equals(link.peer)
                    && context.linkQuality.poor().contains(leader)) {
                return "the link to the leader, peer " + leader + ", is poor, although peer " + link.peer
                        + " follows that leader. Check the network between this peer and peer " + leader;
            }
        }
        return null;
    }

    /** A leader at level 1 refuses links to peers outside its list, so these see it only through its followers. */
    private static String describeUnlinkedLeader(PeerContext context) {
        for (Links.Link link : context.links.listening()) {
            PeerId leader = link.latest() == null ? null : link.latest().leader();
            if (context.settings.level() > 1
                    && leader != null
                    && !leader.equals(context.self)
                    && context.links.to(leader) == null) {
                return ". Node " + link.peer + " follows node " + leader
                        + ", to which this node has no link. That node is unreachable, or has fixed voters."
                        + " Check that it runs without " + context.effects.nameSettings("fixedVoters()");
            }
        }
        return "";
    }

    /** Describes replaced directories. After the seal, votes belong to directories, not to peer ids (rule B5). */
    private static String describeReplacedDirectories(PeerContext context) {
        Membership membership = context.membership();
        TreeSet<PeerId> counting = new TreeSet<>();
        TreeSet<PeerId> replaced = new TreeSet<>();
        (context.isVoter() ? counting : replaced).add(context.self);
        for (Links.Link link : context.links.listening()) {
            if (membership.hasVoterId(link.peer)) {
                (membership.isVoter(link.peer, link.storage) ? counting : replaced).add(link.peer);
            }
        }
        if (replaced.isEmpty()) {
            return "";
        }
        String text = ". The data directories of peers " + replaced
                + " are not the ones registered with this cluster. These peers will catch up from the next "
                + "leader and become voting members again automatically";
        return membership.isQuorum(counting)
                ? text
                : text + ". However, the remaining voting members " + counting
                        + " form no quorum, so no leader can be elected. Start the peers that are down. If the "
                        + "previous directory of one of " + replaced
                        + " still exists exactly as that peer left it, stop the peer, move the directory back and "
                        + "start the peer. A quarantined directory or an older copy does not help. Never delete "
                        + "another directory: it may hold the only copy of acknowledged writes";
    }

    /**
     * Whether the peer has more than the epoch records that failed bootstrap attempts leave behind. A log that ends in
     * an epoch record may still hold data, so also check the commit point, which is unset until a bootstrap succeeds.
     */
    private static boolean hasData(Message.Notify notify) {
        return notify.own().last().counter() > 0 || !notify.knownCommit().zxid().equals(Zxid.NONE);
    }

    /**
     * Describes an unregistered directory whose peers already have data. A bootstrap needs all voters, and those peers
     * will not take part in one (rule B3).
     */
    private static String describeUnregisteredDirectory(PeerContext context) {
        TreeSet<PeerId> withData = new TreeSet<>();
        for (Links.Link link : context.links.listening()) {
            if (link.latest() != null && hasData(link.latest())) {
                withData.add(link.peer);
            }
        }
        boolean unconfigured = context.membership().isUnconfigured();
        if (!withData.isEmpty()) {
            return ". Peers " + withData + " have data, and this peer's directory "
                    + (unconfigured ? "is empty" : "has none yet") + ": it will catch up from the next leader";
        }
        return unconfigured && context.replacesCorrupt
                ? ". This peer's directory was corrupt or rolled back, and its files were moved to its "
                        + "quarantine folder. It cannot bootstrap a new cluster and must catch up from a peer that "
                        + "has data. If none has, run \"zab salvage\" (Backups.salvageUpTo) on the quarantine folders"
                : "";
    }
}
