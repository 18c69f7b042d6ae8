package io.zab.recipes.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.recipes.Hold;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.ScriptedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Payloads of candidates and listeners for the leader, on a scripted clock. */
class LeaderWatchTest {
    private final ScriptedCluster cluster = new ScriptedCluster();
    private final List<String> seen = new ArrayList<>();

    private Election election(int node) {
        return cluster.zab(node).election("primary");
    }

    private Hold lead(int node, String payload) {
        return cluster.await(election(node).withPayload(payload).campaign());
    }

    private void note(Optional<LeaderInfo> leader) {
        seen.add(leader.map(LeaderInfo::payload).orElse("none"));
    }

    private LeaderWatch watch(int node) {
        LeaderWatch watch = election(node).watch(this::note);
        cluster.run();
        return watch;
    }

    @Test
    void listenerSeesEachLeaderWithItsPayloadUntilItIsClosed() {
        LeaderWatch watch = watch(3);
        Hold first = lead(1, "a:1");
        CompletableFuture<Hold> second = election(2).withPayload("b:2").campaign();
        assertThat(cluster.await(election(3).leaderInfo()))
                .contains(new LeaderInfo(cluster.peer(1), first.token(), "a:1"));
        first.close();
        cluster.await(cluster.await(second).release());
        Hold plain = cluster.await(election(1).campaign());
        watch.close();
        cluster.await(plain.release());
        assertThat(seen).containsExactly("none", "a:1", "b:2", "none", "");
    }

    @Test
    void listenerEndsWithTheRightLeaderAfterSnapshotCatchUp() throws IOException {
        Hold first = lead(1, "a");
        watch(3);
        cluster.node(3).stalled = true;
        first.close();
        lead(2, "b").close();
        lead(1, "c");
        cluster.node(3).catchUpBySnapshot();
        assertThat(seen).containsExactly("a", "c");
    }

    @Test
    void watchThatStartsInAnOutageReportsNoFormerLeader() {
        lead(1, "former").close();
        lead(2, "current");
        cluster.restart(3);
        cluster.node(3).connected = false;
        watch(3);
        cluster.advance(Duration.ofSeconds(25));
        assertThat(seen).isEmpty();
        cluster.node(3).connected = true;
        cluster.advance(Duration.ofSeconds(1));
        assertThat(seen).containsExactly("current");
    }

    @Test
    void slowListenerSkipsToTheLatestLeaderAndSurvivesItsExceptions() {
        election(3).watch(leader -> {
            note(leader);
            throw new IllegalStateException("thrown by the test");
        });
        cluster.run();
        cluster.node(3).callbacksBlocked = true;
        lead(1, "a").close();
        lead(2, "b");
        cluster.node(3).callbacksBlocked = false;
        cluster.run();
        assertThat(seen).containsExactly("none", "b");
    }

    @Test
    void payloadIsChargedUntilItsCandidateLeaves() {
        cluster.await(lead(1, "").release());
        long idle = cluster.usedBytes();
        Hold hold = lead(1, "x".repeat(10_000));
        assertThat(cluster.usedBytes()).isGreaterThan(idle + 10_000);
        assertThat(cluster.await(election(2).forceRelease(hold.token()))).isTrue();
        assertThat(cluster.usedBytes()).isEqualTo(idle);
    }

    @Test
    void invalidPayloadIsRefused() {
        assertThatThrownBy(() -> election(1).withPayload("x".repeat(Limits.VALUE_BYTES + 1)))
                .isInstanceOf(LimitExceededException.class);
        assertThatThrownBy(() -> election(1).withPayload("\ud800")).isInstanceOf(IllegalArgumentException.class);
    }
}
