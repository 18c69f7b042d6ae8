package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.zab.Codec;
import io.zab.Members;
import io.zab.Mount;
import io.zab.NotAppliedException;
import io.zab.PeerId;
import io.zab.Transaction;
import io.zab.VoterChange;
import io.zab.ZabNodeBuilder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node becomes a voter only if it can apply what the cluster commits. */
@Timeout(120)
@Tag("integration")
class NewVoterTest {
    private static final Duration LONG = Duration.ofSeconds(40);
    private static final Duration SHORT = Duration.ofMillis(700);
    private static final VoterChange GROWTH = VoterChange.create().add(2, 3).settingsUpdated();

    private final RuntimeCluster cluster = new RuntimeCluster("growing", 3);
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    @AfterEach
    void close() {
        released.complete(null);
        cluster.close();
    }

    private static Mount<Long, Long, BackupNodes.Sum> sum(int version) {
        return Mount.of(1, "sum", version, Codec.longs(), new BackupNodes.Sum());
    }

    private static void withSum(ZabNodeBuilder builder, int version) {
        builder.dynamicMembership().mount(sum(version));
    }

    private CompletableFuture<Members> change(VoterChange change, Duration deadline) {
        return cluster.node(cluster.leader()).admin().change(change, deadline);
    }

    private void assertGrowthIsRefused() {
        assertThatThrownBy(change(GROWTH, SHORT)::join).hasCauseInstanceOf(NotAppliedException.class);
        assertThat(cluster.node(1).admin().members().voters()).containsExactly(PeerId.of(1));
    }

    /** Starts a node without mounts whose state machine stops at the first transaction, until it is released. */
    private void startStalled(int id) throws InterruptedException {
        CountDownLatch stalled = new CountDownLatch(1);
        Journal journal = new Journal() {
            @Override
            public byte[] apply(Transaction transaction) {
                stalled.countDown();
                released.join();
                return super.apply(transaction);
            }
        };
        cluster.start(id, journal, ZabNodeBuilder::dynamicMembership);
        stalled.await();
    }

    private void startFounderWithoutMountsAndWrite() {
        cluster.start(1, builder -> builder.dynamicMembership().peers("1=a:1"))
                .propose(Journal.bytes("first"), LONG)
                .join();
    }

    @Test
    void nodesThatHaveNotReachedTheActivationOfAMissingMountAreNotAdded() throws Exception {
        startFounderWithoutMountsAndWrite();
        cluster.close(1);
        cluster.start(1, builder -> withSum(builder.peers("1=a:1"), 1)).awaitMountsActive(LONG);
        startStalled(2);
        startStalled(3);

        assertGrowthIsRefused();

        released.complete(null);
        cluster.await(
                "the new nodes to skip the mount",
                () -> cluster.node(2).admin().incompleteReason() != null
                        && cluster.node(3).admin().incompleteReason() != null);
        assertGrowthIsRefused();
        cluster.node(1).propose(Journal.bytes("still serving"), LONG).join();
    }

    @Test
    void changeWaitsUntilTheNewNodesHaveAppliedTheLog() throws Exception {
        startFounderWithoutMountsAndWrite();
        startStalled(2);
        startStalled(3);
        assertGrowthIsRefused();

        CompletableFuture<Members> change = change(GROWTH, LONG);
        released.complete(null);

        assertThat(change.join().voters()).hasSize(3);
    }

    /** The current voters could activate that version at any moment, also just before the change. */
    @Test
    void nodeThatLacksAnInactiveVersionOfTheLeaderIsNotAddedUntilItIsUpgraded() throws Exception {
        cluster.start(1, builder -> withSum(builder.peers("1=a:1,2=b:1").priority(1), 2));
        cluster.start(2, builder -> withSum(builder.peers("1=a:1,2=b:1"), 1)).awaitMountsActive(LONG);
        cluster.start(3, builder -> withSum(builder, 1)).awaitMountsActive(LONG);
        VoterChange addition = VoterChange.create().add(3);

        cluster.await("the refusal", () -> {
            var _ = cluster.node(cluster.leader())
                    .transferLeadership(PeerId.of(1))
                    .handle((done, _) -> done)
                    .join();
            return cluster.node(1)
                    .admin()
                    .change(addition, SHORT)
                    .handle((_, failure) -> String.valueOf(failure))
                    .join()
                    .contains("peer 3 runs without version 2 of mount 1 (\"sum\")");
        });
        cluster.close(3);
        cluster.start(3, builder -> withSum(builder, 2));

        assertThat(change(addition, LONG).join().voters()).hasSize(3);
    }

    @Test
    void waitingNodesCanBeAddedAfterTheLeaderHasRestartedFromASnapshot() throws Exception {
        cluster.start(1, builder -> withSum(builder.peers("1=a:1").snapshotEvery(1, 1), 1));
        cluster.start(2, builder -> withSum(builder, 1)).awaitMountsActive(LONG);
        cluster.start(3, builder -> withSum(builder, 1)).awaitMountsActive(LONG);
        cluster.node(3).propose(Journal.bytes("first"), LONG).join();
        cluster.close(1);
        cluster.start(1, builder -> withSum(builder, 1));

        assertThat(change(GROWTH, LONG).join().voters()).hasSize(3);
    }

    @Test
    void observerBecomesAVoterAfterAYoungerOneThatItDoesNotList() {
        startFounderWithoutMountsAndWrite();
        cluster.start(2, builder -> builder.dynamicMembership().peers("1=a:1,2=b:1"));
        cluster.start(3, ZabNodeBuilder::dynamicMembership);
        change(VoterChange.create().add(3).settingsUpdated(), LONG).join();

        assertThat(change(GROWTH, LONG).join().voters()).hasSize(3);
        cluster.close(1);
        cluster.node(2).propose(Journal.bytes("without the founder"), LONG).join();
    }

    @Test
    void announcementsPassEvenTheSmallestPayloadLimit() {
        cluster.start(
                1, builder -> builder.dynamicMembership().payloadBytesMax(1).peers("1=a:1"));
        cluster.start(2, builder -> builder.dynamicMembership().payloadBytesMax(1));
        cluster.start(3, builder -> builder.dynamicMembership().payloadBytesMax(1));

        assertThat(change(GROWTH, LONG).join().voters()).hasSize(3);
    }

    @Test
    void addedVotersAndConnectedObserversHoldUpAnUpgrade() throws Exception {
        cluster.start(1, builder -> withSum(builder.peers("1=a:1"), 1));
        cluster.start(2, builder -> withSum(builder, 1));
        cluster.start(3, builder -> withSum(builder, 1));
        Mount<Long, Long, BackupNodes.Sum> observed = sum(2);
        cluster.start(9, builder -> builder.observer().mount(observed));
        cluster.start(10, builder -> withSum(builder.observer(), 1));
        change(GROWTH, LONG).join();
        cluster.node(10).awaitMountsActive(LONG);

        for (int id : cluster.ids()) {
            assertThatThrownBy(() -> cluster.node(9).awaitMountsActive(Duration.ofMillis(100)))
                    .isInstanceOf(TimeoutException.class);
            cluster.close(id);
            cluster.start(id, builder -> withSum(builder, 2)).awaitReady(LONG);
        }

        cluster.await(
                "only the observer to be missing",
                () -> String.valueOf(catchThrowable(
                                () -> cluster.node(cluster.leader()).awaitMountsActive(Duration.ZERO)))
                        .contains("observers [10]"));
        cluster.node(10).propose(Journal.bytes("still serving"), LONG).join();
        cluster.close(10);
        cluster.node(9).awaitMountsActive(LONG);
        cluster.start(10, builder -> withSum(builder.observer(), 1));
        assertThat(observed.propose(5L).join()).isEqualTo(5);
        cluster.await(
                "the old observer to stop", () -> cluster.node(10).status().failure() != null);
    }
}
