package io.zab.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.DeadlinePassedException;
import io.zab.Members;
import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.ZabNode;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@ZabCluster(dynamic = true)
@Tag("integration")
class VoterChangeClusterTest {
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final VoterChange NONE = VoterChange.create();

    /** Writes through one node until it is finished. Any failure of a write fails {@link #finish}. */
    private static final class Load {
        private final AtomicBoolean running = new AtomicBoolean(true);
        private final AtomicInteger written = new AtomicInteger();
        private final CompletableFuture<Void> writer;

        Load(ZabNode node) {
            writer = CompletableFuture.runAsync(
                    () -> {
                        while (running.get()) {
                            node.propose(new byte[16]).join();
                            written.incrementAndGet();
                        }
                    },
                    task -> new Thread(task, "load").start());
        }

        void awaitProgress(TestCluster<?> cluster) {
            int target = written.get() + 10;
            cluster.await("more writes", () -> written.get() >= target || writer.isDone());
        }

        int finish() {
            running.set(false);
            writer.join();
            return written.get();
        }
    }

    private static AbstractThrowableAssert<?, ?> assertFails(CompletableFuture<Members> change) {
        return assertThatThrownBy(change::join)
                .isInstanceOf(CompletionException.class)
                .cause();
    }

    private static AbstractThrowableAssert<?, ?> assertRefused(TestCluster<?> cluster, VoterChange change) {
        List<Integer> before = cluster.voters();
        var refusal = assertThatThrownBy(() -> cluster.changeVoters(change)).isInstanceOf(NotAppliedException.class);
        assertThat(cluster.voters()).isEqualTo(before);
        return refusal;
    }

    private static void assertCounts(TestCluster<Tally> cluster, int count) {
        cluster.awaitConverged();
        assertThat(cluster.ids())
                .allSatisfy(id -> assertThat(cluster.get(id).count).hasValue(count));
    }

    @Test
    @ZabCluster(nodes = 1, observers = 1)
    void growsToFiveAndShrinksToThreeWithoutAFailedWrite(TestCluster<Tally> cluster) {
        Load load = new Load(cluster.node(2));
        load.awaitProgress(cluster);

        assertThat(cluster.addSpares(2)).containsExactly(3, 4);
        assertThat(cluster.changeVoters(NONE.add(3, 4)).voters())
                .map(PeerId::value)
                .containsExactly(1, 3, 4);
        load.awaitProgress(cluster);
        cluster.addSpares(2);
        cluster.changeVoters(NONE.add(5, 6));
        assertThat(cluster.voters()).containsExactly(1, 3, 4, 5, 6);
        load.awaitProgress(cluster);

        for (int i = 0; i < 2; i++) {
            int leader = cluster.awaitLeader();
            cluster.changeVoters(NONE.remove(leader));
            assertThat(cluster.awaitLeader()).isNotEqualTo(leader);
            cluster.remove(leader);
            load.awaitProgress(cluster);
        }

        int written = load.finish();
        assertCounts(cluster, written);
        assertThat(cluster.voters()).hasSize(3);
        cluster.ids().forEach(cluster::kill);
        cluster.voters().subList(0, 2).forEach(cluster::start);
        int leader = cluster.awaitLeader();
        assertThat(cluster.node(leader).read(cluster.get(leader).count::get).join())
                .isEqualTo(written);
    }

    @Test
    void replacesADeadVoterAndThenToleratesAnotherFailure(TestCluster<Tally> cluster) {
        cluster.node(1).propose(new byte[0]).join();
        cluster.kill(3);
        cluster.addSpares(1);

        cluster.changeVoters(NONE.add(4).remove(3));
        cluster.remove(3);
        cluster.await(() -> cluster.node(1).health().safeToRestart().ok());
        cluster.kill(1);

        cluster.node(4).propose(new byte[0]).join();
        assertThat(cluster.get(4).count).hasValue(2);
    }

    @Test
    void removedLeaderServesOnAsAnObserverAndCanBeAddedAgain(TestCluster<Tally> cluster) {
        int leader = cluster.awaitLeader();
        ZabNode removed = cluster.node(leader);

        cluster.changeVoters(NONE.remove(leader));

        assertThat(cluster.awaitLeader()).isNotEqualTo(leader);
        removed.propose(new byte[0]).join();
        cluster.await(() -> removed.admin().members().observers().equals(Set.of(PeerId.of(leader))));
        cluster.await(() -> removed.health().ready().ok()
                && removed.health().safeToRestart().ok());
        cluster.changeVoters(NONE.add(leader));
        cluster.await(() -> removed.status().voter());
    }

    @Test
    @ZabCluster(nodes = 1, dynamic = true)
    void membersShowsAChangeOnceItsFutureCompletesAndRepeatingItSucceeds(TestCluster<Tally> cluster) {
        ZabNode node = cluster.node(1);
        cluster.addSpares(2);
        VoterChange growth = NONE.add(2, 3).settingsUpdated();

        Members seen = node.admin()
                .change(growth, WAIT)
                .thenApply(_ -> node.admin().members())
                .join();

        assertThat(seen.voters()).hasSize(3);
        assertThat(seen.pendingVoters()).isEmpty();
        assertThat(cluster.changeVoters(growth).voters()).isEqualTo(seen.voters());
    }

    @Test
    @ZabCluster(nodes = 1, observers = 1)
    void refusesUnsafeChangesAndNamesTheRemedy(TestCluster<Tally> cluster) {
        assertFails(cluster.node(2).admin().change(NONE.remove(1), WAIT))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContainingAll("were not changed", "would leave 0 voters");
        assertRefused(cluster, NONE.remove(1)).hasMessageContaining("would leave 0 voters");
        assertRefused(cluster, NONE.add(11, 12, 13, 14, 15, 16, 17, 18, 19)).hasMessageContaining("1 to 9");
        assertRefused(cluster, NONE.add(2)).hasMessageContaining("peer 2 was started with observer()");
        // On a busy machine, the short deadline may pass before the leader has examined the request.
        cluster.await("a refusal that names the missing peer", () -> {
            var change = cluster.node(1).admin().change(NONE.add(9).settingsUpdated(), Duration.ofMillis(200));
            Throwable refusal =
                    assertFails(change).isInstanceOf(NotAppliedException.class).actual();
            return refusal.getMessage().contains("peer 9 is not connected");
        });
        assertFails(cluster.node(1).admin().change(NONE, Duration.ZERO)).isInstanceOf(DeadlinePassedException.class);

        cluster.addSpares(1);
        cluster.addSpares(1);
        assertRefused(cluster, NONE.add(3, 4)).hasMessageContainingAll("peer 3 lists [1, 3]", "full list");
        assertFails(cluster.node(1).admin().change(NONE.add(3), WAIT))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContainingAll("peer 1 lists [1]", "settingsUpdated()");
    }

    @Test
    void refusesAChangeThatWouldLoseTheLiveQuorum(TestCluster<Tally> cluster) {
        cluster.kill(3);

        assertRefused(cluster, NONE.remove(2)).hasMessageContaining("peer 3 is not connected");
    }

    @Test
    void refusesChangesUntilTheLastVoterRunsAtLevelTwo() {
        AtomicInteger upgraded = new AtomicInteger();
        try (TestCluster<Sum> cluster = TestCluster.start(
                3, (id, builder) -> Sum.addTo(id <= upgraded.get() ? builder : builder.fixedVoters()))) {
            for (int id = 1; id <= 3; id++) {
                cluster.awaitConverged();
                ZabNode first = cluster.node(1);
                cluster.await(() -> cluster.node(cluster.awaitLeader()).status().peers().stream()
                        .allMatch(peer -> peer.connected()));
                assertRefused(cluster, NONE.remove(2)).hasMessageContaining("fixedVoters()");
                cluster.await(() -> first.admin().members().level() == 1);
                upgraded.set(id);
                cluster.restart(id);
                assertThat(cluster.get(id).add(1)).isEqualTo(id);
            }

            // The change needs node 1, and a restarted node 3 may lead before it has a link to it.
            cluster.awaitConverged();
            assertThat(cluster.changeVoters(NONE.remove(2)).level()).isEqualTo(2);
        }
    }

    @Test
    @ZabCluster(nodes = 1, dynamic = true)
    void closingFailsAWaitingChangeAndLaterOnes(TestCluster<Tally> cluster) {
        ZabNode node = cluster.node(1);
        CompletableFuture<Members> waiting = node.admin().change(NONE.add(9).settingsUpdated(), WAIT);

        cluster.stop(1);

        assertFails(waiting).isInstanceOf(NotAppliedException.class);
        assertFails(node.admin().change(NONE, WAIT)).isInstanceOf(NodeClosedException.class);
        assertThat(node.admin().members().voters()).containsExactly(PeerId.of(1));
    }

    @Test
    void mountBecomesActiveOnceTheVoterThatLacksItIsRemoved() {
        AtomicBoolean upgraded = new AtomicBoolean();
        try (TestCluster<Sum> cluster = TestCluster.start(3, builder -> {
            builder.dynamicMembership().stateMachine(new Tally());
            return upgraded.get() ? Sum.addTo(builder) : Sum.create();
        })) {
            cluster.kill(3);
            upgraded.set(true);
            cluster.restart(1);
            cluster.restart(2);
            int observer = cluster.addObserver();
            CompletableFuture<Long> held = cluster.get(observer).mount().propose(5L);
            cluster.awaitConverged();
            assertThat(held).isNotDone();

            cluster.changeVoters(NONE.remove(3));

            assertThat(held.join()).isEqualTo(5);
        }
    }
}
