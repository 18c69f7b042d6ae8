package io.zab.http.internal.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.zab.Role;
import io.zab.Zxid;
import io.zab.http.internal.page.NodeReport.Peer;
import io.zab.http.internal.page.PageState.Card;
import io.zab.http.internal.page.PageState.Condition;
import io.zab.http.internal.page.PageState.Lag;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeCardsTest {
    @Test
    void leaderKnowsTheLagOfItsFollowers() {
        NodeReport report =
                report(Role.LEADING, 2, new Peer(1, true, zxid(4, 90), null), new Peer(3, true, zxid(3, 7), null));

        assertThat(NodeCards.all(report))
                .extracting(Card::id, Card::condition, Card::epoch, Card::lag)
                .containsExactly(
                        tuple(1, Condition.FOLLOWING, 4L, new Lag(10, false)),
                        tuple(2, Condition.LEADING, 4L, new Lag(2, false)),
                        tuple(3, Condition.FOLLOWING, 4L, new Lag(101, true)));
    }

    @Test
    void followerDoesNotGuessAboutOtherNodes() {
        NodeReport report = report(Role.FOLLOWING, 3, new Peer(1, true, null, null), new Peer(3, true, null, null));

        assertThat(NodeCards.all(report))
                .extracting(Card::condition, Card::epoch, Card::lag)
                .containsExactly(
                        tuple(Condition.CONNECTED, null, null),
                        tuple(Condition.FOLLOWING, 4L, new Lag(2, false)),
                        tuple(Condition.LEADING, 4L, null));
    }

    @Test
    void disconnectedPeersAreUnreachable() {
        NodeReport report =
                report(Role.LEADING, 2, new Peer(1, false, null, "connection refused"), new Peer(3, false, null, null));

        assertThat(NodeCards.all(report))
                .filteredOn(card -> card.condition() == Condition.UNREACHABLE)
                .extracting(Card::note)
                .containsExactly("connection refused", "This node has no connection to it.");
        assertThat(NodeCards.summary(report).detail()).endsWith("2 nodes are unreachable.");
    }

    @Test
    void poorLinkOfAConnectedPeerAppearsOnItsCardAndInTheSummary() {
        NodeReport report = report(
                Role.LEADING,
                2,
                new Peer(1, true, zxid(4, 90), null),
                new Peer(3, true, zxid(4, 90), "the link is poor"));

        assertThat(NodeCards.all(report).get(2))
                .extracting(Card::condition, Card::lag, Card::note)
                .containsExactly(Condition.FOLLOWING, new Lag(10, false), "the link is poor");
        assertThat(NodeCards.summary(report).tone()).isEqualTo(PageState.Tone.WARNING);
        assertThat(NodeCards.summary(report).detail()).endsWith("node 3.");
    }

    private static NodeReport report(Role role, int leader, Peer... peers) {
        return new NodeReport(
                "test",
                2,
                role,
                leader,
                4,
                true,
                null,
                null,
                zxid(4, 100),
                zxid(4, 98),
                List.of(peers),
                List.of(),
                null);
    }

    private static long zxid(long epoch, long counter) {
        return Zxid.of(epoch, counter).value();
    }
}
