package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.message.RequestBlock;
import io.zab.protocol.PeerSettings;
import io.zab.runtime.admission.MemoryBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
@Tag("integration")
class MemoryBudgetTest {
    private static final int MIB = 1 << 20;

    @Test
    void largeBudgetGivesFullLimits() {
        MemoryBudget memory = MemoryBudget.fit(Long.MAX_VALUE, MIB, 3, null);

        assertThat(memory.outstanding()).isEqualTo(new MemoryBudget.Outstanding(16_384, 64 * MIB));
        assertThat(memory.limits())
                .usingRecursiveComparison()
                .ignoringFields("batchOverheadBytes")
                .isEqualTo(PeerSettings.Limits.defaults());
        assertThat(memory.limits().batchOverheadBytes()).isPositive();
    }

    @Test
    void everyBudgetFitsAndLetsTheLargestPayloadPass() {
        for (int payload : List.of(1, MIB, 16 * MIB)) {
            for (int peers : List.of(1, 3, 7)) {
                PeerSettings.Limits full =
                        MemoryBudget.fit(Long.MAX_VALUE, payload, peers, null).limits();
                long minimum = MemoryBudget.fit(0, payload, peers, null).worstCaseBytes();
                for (long budget = minimum; budget < 2048L * MIB; budget += budget / 3) {
                    MemoryBudget memory = MemoryBudget.fit(budget, payload, peers, null);

                    assertThat(memory.worstCaseBytes()).isLessThanOrEqualTo(budget);
                    assertThat(memory.outstanding().bytes()).isGreaterThanOrEqualTo(payload);
                    assertThat(memory.limits().forwardCreditBytes())
                            .isBetween((long) RequestBlock.sizeOf(payload), full.forwardCreditBytes());
                    assertThat(memory.limits().followerWindowBytes()).isBetween(1L, full.followerWindowBytes());
                    assertThat(memory.limits().catchUpLogBytes()).isEqualTo(full.catchUpLogBytes());
                }
            }
        }
    }

    @Test
    void explicitRequestLimitsStayAndShrinkTheOtherBuffers() {
        MemoryBudget.Outstanding fixed = new MemoryBudget.Outstanding(100, 40 * MIB);
        MemoryBudget memory = MemoryBudget.fit(128 * MIB, MIB, 3, fixed);

        assertThat(memory.outstanding()).isEqualTo(fixed);
        assertThat(memory.worstCaseBytes()).isLessThanOrEqualTo(128 * MIB);
        assertThat(memory.limits().historyCacheBytes())
                .isLessThan(MemoryBudget.fit(128 * MIB, MIB, 3, null).limits().historyCacheBytes());
    }

    @Test
    void unlimitedBytesAreBoundedByTheRequestCount() {
        MemoryBudget.Outstanding fixed = new MemoryBudget.Outstanding(4, Long.MAX_VALUE);

        assertThat(MemoryBudget.fit(0, MIB, 3, fixed).worstCaseBytes()).isBetween(8L * MIB, 64L * MIB);
    }

    @Test
    void smallestAndLargestBudgetsWorkInOneCluster() throws Exception {
        long minimum = MemoryBudget.fit(0, MIB, 3, null).worstCaseBytes();
        try (RuntimeCluster cluster = new RuntimeCluster("budgets", 3)) {
            for (int id : cluster.ids()) {
                cluster.start(
                        id,
                        builder -> builder.memoryBudget(id == 1 ? minimum : Long.MAX_VALUE)
                                .proposeTimeout(Duration.ofMinutes(1))
                                .waitForRoom(true));
            }
            cluster.awaitAllReady();
            int lines = 0;
            for (int leader : List.of(1, 2)) {
                // A busy machine may defeat the transfer. The proposals must succeed under any leader.
                cluster.node(cluster.leader())
                        .transferLeadership(PeerId.of(leader))
                        .handle((done, _) -> done)
                        .get(1, TimeUnit.MINUTES);
                List<CompletableFuture<?>> results = new ArrayList<>();
                for (int i = 0; i < 6; i++) {
                    results.add(cluster.node(1 + i % 2).propose(new byte[MIB]));
                }
                CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                        .get(1, TimeUnit.MINUTES);
                lines += results.size();
            }
            cluster.awaitLines(lines, 1, 2, 3);
        }
    }

    @Test
    void leaderAdmitsOnlyTheObserversThatFitItsBudgetAndStillGrows() {
        try (RuntimeCluster cluster = new RuntimeCluster("small", 3)) {
            cluster.start(
                    1, builder -> builder.dynamicMembership().peers("1=a:1").memoryBudget(48 * MIB));
            cluster.leader();
            List<ZabNode> observers = new ArrayList<>();
            for (int id = 101; id <= 108; id++) {
                observers.add(cluster.start(id, builder -> builder.observer().peers("1=a:1")));
            }
            cluster.await(
                    "every observer to be admitted or refused",
                    () -> observers.stream()
                            .map(ZabNode::status)
                            .allMatch(status -> status.ready()
                                    || String.valueOf(status.notReadyReason()).contains("memoryBudget")));
            assertThat(observers).filteredOn(node -> node.status().ready()).hasSizeBetween(1, 4);

            cluster.start(2, ZabNodeBuilder::dynamicMembership);
            cluster.start(3, ZabNodeBuilder::dynamicMembership);

            VoterChange growth = VoterChange.create().add(2, 3).settingsUpdated();
            assertThat(cluster.node(1)
                            .admin()
                            .change(growth, Duration.ofSeconds(30))
                            .join()
                            .voters())
                    .hasSize(3);
        }
    }

    @Test
    void dynamicLeaderFitsEveryMixOfVotersAndObserversThatItAdmits() {
        for (int payload : List.of(1, MIB, 16 * MIB)) {
            long minimum = MemoryBudget.fit(0, payload, 3, null).worstCaseBytes();
            for (long budget = minimum; budget < 8192L * MIB; budget += budget / 3) {
                MemoryBudget memory = MemoryBudget.fitDynamic(budget, payload, 1, null);
                int followers = memory.limits().followersMax();

                assertThat(followers).isGreaterThanOrEqualTo(2);
                for (int voters = 0; voters <= Math.min(8, followers); voters++) {
                    int observers = Math.min(followers - voters, PeerSettings.OBSERVERS_MAX);
                    assertThat(memory.worstCaseBytes(voters, observers)).isLessThanOrEqualTo(budget);
                }
            }
        }
    }

    /** One window of this size is committed per round trip. */
    @ParameterizedTest
    @CsvSource({"192, 6", "256, 8", "512, 8", "1024, 8"})
    void dynamicLeaderKeepsALongLogTail(long budgetMib, long tailMib) {
        for (MemoryBudget memory : List.of(
                MemoryBudget.fitPreferred(budgetMib * MIB, MIB, 3),
                MemoryBudget.fitDynamic(budgetMib * MIB, MIB, 5, null),
                MemoryBudget.fitPreferred(budgetMib * MIB, MIB, 3).refit(2 * MIB))) {
            PeerSettings.Limits limits = memory.limits();

            assertThat(List.of(limits.uncommittedBytes(), limits.historyCacheBytes(), limits.undurableTailBytes()))
                    .allMatch(bytes -> bytes >= tailMib * MIB);
            assertThat(memory.fits()).isTrue();
        }
    }

    @Test
    void logTailCostsASmallBudgetNeitherItsStartNorAVoter() {
        MemoryBudget smallest = MemoryBudget.fit(0, MIB, 3, null);
        for (long budget = smallest.worstCaseBytes(); budget < 100 * MIB; budget += MIB / 4) {
            MemoryBudget memory = MemoryBudget.fitDynamic(budget, MIB, 3, null);
            int followers = memory.limits().followersMax();

            assertThat(memory.fits()).isTrue();
            if (followers < PeerSettings.VOTERS_MAX - 1) {
                assertThat(smallest.worstCaseBytes(followers + 1, 0)).isGreaterThan(budget);
            }
        }
    }

    /** The figures in the configuration reference, for three voters. */
    @ParameterizedTest
    @CsvSource({"64, 5", "128, 20", "256, 42", "512, 80", "1024, 128"})
    void budgetLimitsTheObservers(long budgetMib, int observers) {
        int followers =
                MemoryBudget.fitDynamic(budgetMib * MIB, MIB, 3, null).limits().followersMax();

        assertThat(Math.min(followers - 4, PeerSettings.OBSERVERS_MAX)).isEqualTo(observers);
    }

    @ParameterizedTest
    @CsvSource({"64, 2", "128, 8", "256, 25", "512, 59", "1024, 113"})
    void budgetLimitsTheObserversOfDefaultVoters(long budgetMib, int observers) {
        int followers =
                MemoryBudget.fitPreferred(budgetMib * MIB, MIB, 3).limits().followersMax();

        assertThat(Math.min(followers - 4, PeerSettings.OBSERVERS_MAX)).isEqualTo(observers);
    }

    @Test
    void voterWarnsIfAnotherLeaderHasGrownTheClusterBeyondItsBudget() {
        MemoryBudget small = MemoryBudget.fitDynamic(48 * MIB, MIB, 3, null);

        assertThat(small.checkVoters(5, phrase -> phrase)).isNull();
        assertThat(small.checkVoters(9, phrase -> phrase)).contains("9 voters", "-Xmx");
    }
}
