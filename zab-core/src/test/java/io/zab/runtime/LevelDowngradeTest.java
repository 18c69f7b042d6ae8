package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.StartException;
import io.zab.Storage;
import io.zab.VoterChange;
import io.zab.ZabNodeBuilder;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster whose voters were changed returns to feature level 1. */
@Timeout(120)
@Tag("integration")
class LevelDowngradeTest {
    private static final Duration LONG = Duration.ofSeconds(40);
    private static final String OLD = "1=a:1,2=b:1,3=c:1";
    private static final String NEW = "2=b:1,3=c:1,4=d:1";
    private static final List<Integer> VOTERS = List.of(2, 3, 4);

    private final RuntimeCluster cluster = new RuntimeCluster("downgraded", 4);

    private void replaceFirstVoter(long snapshotEvery) {
        for (int id : cluster.ids()) {
            cluster.start(id, builder -> {
                builder.dynamicMembership().snapshotEvery(snapshotEvery, 1 << 30);
                if (id < 4) {
                    builder.peers(OLD);
                }
            });
        }
        cluster.node(4).propose(Journal.bytes("before"), LONG).join();
        cluster.node(cluster.leader())
                .admin()
                .change(VoterChange.create().add(4).remove(1), LONG)
                .join();
        cluster.close(1);
        cluster.node(4).propose(Journal.bytes("after"), LONG).join();
        cluster.awaitLines(2, 2, 3, 4);
    }

    private void restart(int id, boolean dynamic) {
        cluster.close(id);
        cluster.start(id, builder -> (dynamic ? builder : builder.fixedVoters()).peers(NEW));
        cluster.awaitReady(id);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 100_000})
    void votersRestartOneAtATimeAndAnEmptyOneCatchesUp(long snapshotEvery) {
        try (cluster) {
            replaceFirstVoter(snapshotEvery);
            VOTERS.forEach(id -> restart(id, true));
            VOTERS.forEach(id -> restart(id, false));
            cluster.close(2);
            Storage empty = Storage.inMemory();
            // At level 1 it would stop at the old configuration, unless it got the change in the same step.
            cluster.start(2, builder -> builder.peers(NEW).storage(empty).dynamicMembership());
            cluster.awaitReady(2);
            cluster.close(2);
            cluster.start(2, builder -> builder.peers(NEW).storage(empty).fixedVoters());

            cluster.node(2).propose(Journal.bytes("at level 1"), LONG).join();

            cluster.awaitLines(3, 2, 3, 4);
            for (int id : VOTERS) {
                assertThat(cluster.journal(id).texts()).containsExactly("before", "after", "at level 1");
                assertThat(cluster.node(id).admin().members().level()).isEqualTo(1);
            }
        }
    }

    @Test
    void voterWithTheOldListIsRefusedAndKeepsItsData() {
        try (cluster) {
            replaceFirstVoter(100_000);
            cluster.close(2);

            assertThatThrownBy(
                            () -> cluster.start(2, builder -> builder.peers(OLD).fixedVoters()))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("[2, 3, 4]");

            cluster.start(2, ZabNodeBuilder::dynamicMembership);
            cluster.awaitLines(2, 2);
        }
    }
}
