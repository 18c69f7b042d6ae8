package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.DeadlinePassedException;
import io.zab.ZabNode;
import io.zab.embedded.internal.admin.Quorum;
import io.zab.recipes.Coordination;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class QuorumTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration SHORT = Duration.ofMillis(20);
    private static final List<Integer> THREE = List.of(1, 2, 3);

    private static TestCluster<?> start(int size) {
        return TestCluster.start(
                size, builder -> builder.mount(Coordination.create().mount()));
    }

    @Test
    void onlyVotersCountAndAChangeNeedsBothMajorities() {
        assertThat(Quorum.shortage(List.of(1, 2), THREE, List.of())).isNull();
        assertThat(Quorum.shortage(List.of(1, 9), THREE, List.of()))
                .isEqualTo("1 of 3 nodes is reachable, and 2 are needed");
        assertThat(Quorum.shortage(List.of(9), List.of(1), List.of()))
                .isEqualTo("0 of 1 node are reachable, and 1 is needed");
        assertThat(Quorum.shortage(List.of(1, 2), THREE, List.of(1, 2, 3, 4, 5)))
                .isEqualTo("2 of 5 nodes are reachable, and 3 are needed");
    }

    @Test
    @Tag("integration")
    void electionOutlastsTheWaitForAnOutage() throws Exception {
        try (TestCluster<?> cluster = start(3)) {
            int leader = cluster.awaitLeader();
            ZabNode follower = cluster.node(cluster.others(leader).getFirst());
            cluster.pause(leader);

            Quorum.confirm(follower, LONG, SHORT).get();

            assertThat(follower.status().leader().value()).isNotEqualTo(leader);
        }
    }

    @Test
    @Tag("integration")
    void observerReportsAnOutageOfTheVoters() {
        try (TestCluster<?> cluster = TestCluster.start(
                3,
                builder ->
                        builder.dynamicMembership().mount(Coordination.create().mount()))) {
            int observer = cluster.addObserver();
            cluster.awaitReady(observer);
            ZabNode node = cluster.node(observer);
            assertThat(Quorum.shortage(node)).isNull();
            cluster.kill(2);
            cluster.kill(3);
            cluster.await(() -> "1 of 3 nodes is reachable, and 2 are needed".equals(Quorum.shortage(node)));

            assertThatThrownBy(Quorum.confirm(node, LONG, SHORT)::join)
                    .cause()
                    .isInstanceOf(DeadlinePassedException.class)
                    .hasMessageStartingWith("No quorum: ");
        }
    }
}
