package io.zab.examples.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Role;
import io.zab.Zxid;
import io.zab.examples.tools.demo.ControlledNode.State;
import io.zab.examples.tools.demo.ControlledNode.View;
import io.zab.http.internal.page.NodeReport;
import io.zab.http.internal.page.PageState.Condition;
import io.zab.http.internal.page.PageState.Lag;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterCardsTest {
    @Test
    void leaderOfTheHighestEpochWins() {
        ClusterCards cards = new ClusterCards(List.of(leader(1, 1), leader(2, 2), down(3, State.KILLED)));

        assertThat(cards.summary(List.of(1, 2, 3)).detail()).startsWith("Node 2 leads epoch 2,");
    }

    @Test
    void lagOfAKilledNodeCountsFromItsLastReport() {
        View killed = down(3, State.KILLED);

        assertThat(new ClusterCards(List.of(leader(1, 1), killed)).card(killed))
                .extracting("condition", "epoch", "lag")
                .containsExactly(Condition.KILLED, null, new Lag(60, false));
    }

    @Test
    void saysHowManyNodesAQuorumLacks() {
        View silent = down(1, State.RUNNING);
        View observer = down(4, State.RUNNING);
        ClusterCards cards = new ClusterCards(List.of(silent, down(2, State.PAUSED), down(3, State.EXITED), observer));

        assertThat(cards.summary(List.of(1, 2, 3)).detail())
                .isEqualTo("A quorum needs 2 of 3 voters. Restart or resume one.");
        assertThat(cards.card(silent)).extracting("condition", "lag").containsExactly(Condition.UNREACHABLE, null);
    }

    private static View leader(int id, long epoch) {
        long zxid = Zxid.of(epoch, 100).value();
        NodeReport report = new NodeReport(
                "demo", id, Role.LEADING, id, epoch, true, null, null, zxid, zxid, List.of(), List.of(), null);
        return new View(id, State.RUNNING, report, zxid);
    }

    private static View down(int id, State state) {
        return new View(id, state, null, Zxid.of(1, 40).value());
    }
}
