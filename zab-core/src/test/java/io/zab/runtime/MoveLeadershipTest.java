package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.PeerId;
import io.zab.Timeouts;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("integration")
class MoveLeadershipTest {
    private static final Timeouts LONG =
            new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(10), Duration.ofSeconds(8));

    private final RuntimeCluster cluster = new RuntimeCluster("moving", 3);

    @AfterEach
    void close() {
        cluster.close();
    }

    private void start(Consumer<ZabNodeBuilder> change) {
        cluster.ids()
                .forEach(id -> cluster.start(
                        id, builder -> change.accept(builder.timeouts(LONG).transferOnPoorLinks(false))));
        cluster.awaitAllReady();
    }

    /** The leader refuses a target that has not caught up with the last transfer, so the request is repeated. */
    private void assertMoves(int caller, int target) {
        ZabNode node = cluster.node(caller);
        cluster.await(
                "a transfer to peer " + target,
                () -> node.moveLeadership(PeerId.of(target))
                        .handle((_, failure) -> failure == null)
                        .join());
        assertThat(node.status().leader()).isEqualTo(PeerId.of(target));
        cluster.await("the new leader", () -> cluster.leader() == target);
    }

    /** Returns once the follower has sent a request that the leader does not receive. */
    private CompletableFuture<Void> sendUnanswered(int follower) {
        ZabNode node = cluster.node(follower);
        cluster.network.cutOneWay(follower, cluster.leader());
        CompletableFuture<Void> move = node.moveLeadership(PeerId.of(follower));
        assertThatThrownBy(node.transferLeadership(PeerId.of(follower))::get).hasMessageContaining("is not the leader");
        return move;
    }

    @Test
    void everyVoterCanMoveTheLeadership() {
        start(_ -> {});
        assertMoves(cluster.follower(), cluster.follower());
        assertMoves(cluster.follower(), cluster.followers().get(1));
        assertMoves(cluster.follower(), cluster.leader());
        assertMoves(cluster.leader(), cluster.follower());
    }

    @Test
    void observerMovesTheLeadershipOnlyToAVoter() {
        start(ZabNodeBuilder::dynamicMembership);
        ZabNode observer = cluster.start(4, builder -> builder.timeouts(LONG).observer());
        cluster.awaitAllReady();
        assertThatThrownBy(observer.moveLeadership(PeerId.of(4))::get)
                .hasMessageContaining("replied: peer 4 is not one of the voters");
        assertMoves(4, cluster.follower());
    }

    @Test
    void moveFailsWithoutALeader() {
        assertThatThrownBy(cluster.start(1).moveLeadership(PeerId.of(2))::get).hasMessageContaining("has no leader");
    }

    @Test
    void moveFailsWhenTheLinkBreaks() {
        start(_ -> {});
        CompletableFuture<Void> move = sendUnanswered(cluster.follower());
        cluster.network.cut(cluster.follower(), cluster.leader());
        assertThatThrownBy(move::get)
                .hasMessageContaining("broke. The transfer may still happen")
                .hasMessageNotContaining("not transferred");
    }

    @Test
    void moveFailsDuringAndAfterClose() {
        start(_ -> {});
        int follower = cluster.follower();
        CompletableFuture<Void> move = sendUnanswered(follower);
        cluster.close(follower);
        assertThatThrownBy(move::get).hasMessageContaining("closed");
        assertThatThrownBy(cluster.node(follower).moveLeadership(PeerId.of(1))::get)
                .hasMessageContaining("closed");
    }
}
