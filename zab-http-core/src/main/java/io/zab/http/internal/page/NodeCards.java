package io.zab.http.internal.page;

import io.zab.ReplicaComparison;
import io.zab.Role;
import io.zab.embedded.internal.admin.Quorum;
import io.zab.http.internal.page.PageState.Card;
import io.zab.http.internal.page.PageState.Condition;
import io.zab.http.internal.page.PageState.Lag;
import io.zab.http.internal.page.PageState.Summary;
import io.zab.http.internal.page.PageState.Tone;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes the cluster as one node sees it. What that node cannot know is left unknown. */
public final class NodeCards {
    private static final String REJECTS_WRITES = "Rejects writes";

    private NodeCards() {}

    /** Returns the card of the reporting node. Its lag is the committed records that it has not applied. */
    public static Card own(NodeReport report) {
        Condition condition = switch (report.role()) {
            case LEADING -> Condition.LEADING;
            case FOLLOWING -> Condition.FOLLOWING;
            case LOOKING -> Condition.LOOKING;
            case STOPPED -> Condition.STOPPED;
        };
        boolean hasLeader = condition == Condition.LEADING || condition == Condition.FOLLOWING;
        return Card.of(
                report.id(),
                condition,
                report.epoch(),
                hasLeader ? Lag.between(report.applied(), report.committed()) : null,
                ownNote(report));
    }

    private static String ownNote(NodeReport report) {
        if (!report.ready()) {
            return "Not serving: " + report.missing();
        }
        if (report.storageProblem() != null) {
            return REJECTS_WRITES + ": " + report.storageProblem() + ".";
        }
        return report.role() == Role.LEADING ? "Orders all writes." : "Follows node " + report.leader() + ".";
    }

    static List<Card> all(NodeReport report) {
        return Stream.concat(Stream.of(own(report)), report.peers().stream().map(peer -> peer(report, peer)))
                .sorted(Comparator.comparingInt(Card::id))
                .toList();
    }

    private static Card peer(NodeReport report, NodeReport.Peer peer) {
        if (!peer.connected()) {
            String why = Objects.requireNonNullElse(peer.trouble(), "This node has no connection to it.");
            return Card.of(peer.id(), Condition.UNREACHABLE, null, null, why);
        }
        Card card = connectedPeer(report, peer);
        return peer.trouble() == null
                ? card
                : Card.of(peer.id(), card.condition(), card.epoch(), card.lag(), peer.trouble());
    }

    private static Card connectedPeer(NodeReport report, NodeReport.Peer peer) {
        if (Objects.equals(report.leader(), peer.id())) {
            Long epoch = report.epoch() == 0 ? null : report.epoch();
            return Card.of(peer.id(), Condition.LEADING, epoch, null, "Only the leader's own page shows its lag.");
        }
        Long acknowledged = peer.acknowledged();
        if (acknowledged != null) {
            Lag lag = Lag.between(acknowledged, report.committed());
            return Card.of(peer.id(), Condition.FOLLOWING, report.epoch(), lag, "Follows this node.");
        }
        String note = report.role() == Role.LEADING
                ? "It does not follow this node yet."
                : "This node cannot know its role, epoch or lag.";
        return Card.of(peer.id(), Condition.CONNECTED, null, null, note);
    }

    /** A node cannot tell whether the others are down, or are serving beyond a broken network. */
    static Summary withoutQuorum(NodeReport report, String shortage) {
        return new Summary(Tone.BAD, Quorum.MISSING + ":", shortage + ". This is what node " + report.id() + " sees.");
    }

    static Summary summary(NodeReport report, @Nullable ReplicaComparison replicas) {
        if (replicas == null || replicas.differences().isEmpty() || report.role() == Role.LOOKING) {
            return summary(report);
        }
        return new Summary(Tone.BAD, report.ready() ? "Replicas differ" : "Not serving", "Compared " + replicas + ".");
    }

    static Summary summary(NodeReport report) {
        if (!report.ready()) {
            return report.role() == Role.LOOKING
                    ? new Summary(Tone.BAD, "No leader", "This node serves neither writes nor linearizable reads.")
                    : new Summary(Tone.WARNING, "Not serving", String.valueOf(report.missing()));
        }
        if (report.storageProblem() != null) {
            return new Summary(Tone.BAD, REJECTS_WRITES + ":", report.storageProblem() + ".");
        }
        String leader = "Node " + report.leader() + " leads epoch " + report.epoch();
        long unreachable =
                report.peers().stream().filter(peer -> !peer.connected()).count();
        if (unreachable > 0) {
            String nodes = unreachable + (unreachable == 1 ? " node is" : " nodes are");
            return new Summary(Tone.WARNING, "Serving", leader + ", and " + nodes + " unreachable.");
        }
        return report.peers().stream()
                .filter(peer -> peer.trouble() != null)
                .findFirst()
                .map(peer ->
                        new Summary(Tone.WARNING, "Serving", leader + ", but see the card of node " + peer.id() + "."))
                .orElse(new Summary(Tone.GOOD, "Serving", leader + "."));
    }
}
