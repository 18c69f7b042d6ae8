package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.message.RequestBlock;
import io.zab.protocol.PeerSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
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
        try (TestCluster cluster = new TestCluster("budgets", 3)) {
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
                        .handle((done, failure) -> done)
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
    void leaderWarnsOnlyIfItsObserversCanOutgrowTheHeap() {
        MemoryBudget full = MemoryBudget.fit(Long.MAX_VALUE, 1 << 20, 3, null);
        long heap = full.worstCaseBytes() + (81L << 20);

        assertThat(full.checkObservers(10, heap)).isNull();
        assertThat(full.checkObservers(11, heap)).contains("11 observers", "-Xmx");
    }
}
