package io.zab.runtime;

import static io.zab.runtime.BackupNodes.LONG;
import static io.zab.runtime.BackupNodes.ONE;
import static io.zab.runtime.BackupNodes.THREE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Members;
import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.runtime.BackupNodes.Running;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Voter changes that are requested at a node that does not lead, and the causes that a refusal names. */
@Tag("integration")
class RelayedChangeTest extends BackupFixture {
    private static final VoterChange GROW = VoterChange.create().add(2, 3).settingsUpdated();

    private ZabNode leader;
    private ZabNode second;

    @BeforeEach
    void startTwoNodes() {
        Running founder = nodes.start("1", 1, ONE);
        founder.write("first");
        leader = founder.node();
        Running joined = nodes.start("2", 2, THREE);
        joined.write("second");
        second = joined.node();
    }

    @Test
    void anyNodeAddsVotersAndRemovesTheLeaderAndThenShowsTheResult() {
        nodes.start("3", 3, THREE);

        second.admin().change(GROW, LONG).join();
        Members seen = second.admin()
                .change(VoterChange.create().remove(1), LONG)
                .thenApply(_ -> second.admin().members())
                .join();

        assertThat(seen.voters()).containsExactly(PeerId.of(2), PeerId.of(3));
        assertThat(second.admin().addresses().keySet()).containsAll(seen.voters());
    }

    @Test
    void refusalOfTheLeaderReachesTheCaller() {
        assertThatThrownBy(second.admin().change(VoterChange.create().remove(1), LONG)::join)
                .hasCauseExactlyInstanceOf(NotAppliedException.class)
                .hasMessageContaining("would leave 0 voters");
    }

    @Test
    void outcomeIsUnknownIfTheLinkToTheLeaderBreaks() {
        CompletableFuture<Members> waiting = second.admin().change(GROW, Duration.ofHours(1));
        second.readBarrier(LONG).join();

        nodes.network.cut(1, 2);

        assertThatThrownBy(waiting::join).hasCauseInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void closingTheNodeEndsARequestThatItPassedOn() {
        CompletableFuture<Members> waiting = second.admin().change(GROW, Duration.ofHours(1));
        second.readBarrier(LONG).join();

        second.close();

        assertThatThrownBy(waiting::join).hasCauseInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void changeNamesWhyTheLeaderRefusesARunningNode() {
        nodes.start("3", 3, THREE, new Journal(), builder -> builder.cluster("misspelled"));

        BackupNodes.await("the cause", () -> {
            String failure = leader.admin()
                    .change(GROW, Duration.ofMillis(200))
                    .handle((_, e) -> String.valueOf(e))
                    .join();
            return failure.contains("peer 3 is running")
                    && failure.contains("misspelled")
                    && !failure.contains("Start it");
        });
    }
}
