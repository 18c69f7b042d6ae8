package io.zab.recipes.internal.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.Limits;
import io.zab.recipes.config.ConfigStore;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.command.BudgetCommand;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.work.WorkOptions;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BudgetTest {
    private static final int MIB = 1 << 20;
    private static final Duration POLLS = Duration.ofSeconds(3);

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final Engine zab = cluster.zab(1);
    private final ConfigStore store = zab.config();
    private final ReplicatedState state = RecipeNode.of(zab).state();
    private int keys;

    private void set(BudgetCommand command) {
        cluster.await(zab.process().submit(null, command, result -> result));
    }

    private boolean fits(CompletableFuture<?> write) {
        cluster.advanceUntil(write);
        if (write.isCompletedExceptionally()) {
            assertThatThrownBy(write::join).hasCauseInstanceOf(LimitExceededException.class);
        }
        return !write.isCompletedExceptionally();
    }

    private void fill(String prefix) {
        for (int size = 1 << 15; size > 0; ) {
            size /= fits(store.put(prefix + keys++, new byte[size])) ? 1 : 8;
            assertThat(cluster.usedBytes()).isLessThan(4 * MIB);
        }
    }

    private void startWithHeap(int id, long bytes) {
        cluster.restart(id);
        cluster.node(id).heapBytes = bytes;
        cluster.advance(POLLS);
    }

    @Test
    void loweredBudgetRemovesNothingAndLetsSmallNamespacesWrite() {
        set(new BudgetCommand.SetBudget(2 * MIB));
        fill("mail:");
        long used = cluster.usedBytes();
        assertThat(used).isBetween(2L * MIB - 500, 2L * MIB);

        set(new BudgetCommand.SetBudget(MIB));
        assertThat(cluster.usedBytes()).isEqualTo(used);
        assertThat(cluster.await(store.delete("mail:0"))).isTrue();
        assertThat(fits(store.put("mail:more", new byte[1]))).isFalse();
        assertThat(fits(store.put("billing:limit", new byte[1]))).isTrue();

        set(new BudgetCommand.SetBudget(Budget.UNSET));
        assertThat(fits(store.put("mail:more", new byte[1]))).isTrue();
    }

    @Test
    void smallNamespacesShareABoundedMargin() {
        set(new BudgetCommand.SetBudget(MIB));
        List.of("mail:", "second:", "third:").forEach(this::fill);
        assertThat(fits(zab.queue("billing:invoices", Codec.strings(), QueueOptions.defaults())
                        .offer("1")))
                .isTrue();

        for (int i = 0; i < 20; i++) {
            fill("n" + i + ":");
        }
        assertThat(cluster.usedBytes()).isLessThanOrEqualTo(MIB + MIB / 8);
    }

    @Test
    void quotaLimitsEveryKindOfDataButNoLock() throws IOException {
        set(new BudgetCommand.SetQuota("mail", 100_000));
        fill("mail:");
        cluster.node(2).catchUpBySnapshot();
        Engine restored = cluster.zab(2);

        assertThat(state.usage().of("mail")).isBetween(99_500L, 100_000L);
        assertThat(List.<CompletableFuture<?>>of(
                        restored.queue("mail:out", Codec.strings(), QueueOptions.defaults())
                                .offer("1"),
                        restored.counter("mail:" + "c".repeat(100)).addAndGet(1),
                        restored.latch("mail:latch", 2).countDown("a"),
                        restored.workGroup("mail:work", WorkOptions.defaults()).put("item", 1)))
                .noneMatch(this::fits);
        assertThat(fits(store.put("other", new byte[9000]))).isTrue();
        assertThat(fits(store.txn()
                        .delete("other")
                        .put("mail:moved", new byte[1000])
                        .commit()))
                .isFalse();
        assertThat(fits(restored.lock("mail:lock").acquire())).isTrue();
    }

    @Test
    void smallestVoterLimitsEveryNodeUntilItGrowsOrLeaves() {
        startWithHeap(2, 8 * MIB);
        fill("mail:");
        assertThatThrownBy(() -> cluster.await(store.put("mail:x", new byte[500])))
                .hasMessageContaining("heap of voter 2");
        assertThat(state.footprint()).isBetween(MIB - 500L, MIB + 2000L);

        startWithHeap(2, 16 * MIB);
        assertThat(fits(store.put("mail:x", new byte[500]))).isTrue();

        cluster.node(1).heapBytes = 4096L * MIB;
        cluster.voters = Set.of(1, 3);
        startWithHeap(2, 16 * MIB);
        assertThat(state.budget().limit()).isEqualTo(Limits.TOTAL_BYTES);
        assertThat(cluster.node(2).recipes.heap().limit()).isLessThan(2 * MIB);
        int records = cluster.logSize();
        cluster.advance(POLLS);
        assertThat(cluster.logSize()).isEqualTo(records);
    }

    @Test
    void heapHoldsMoreCountersThanTheirChargesSuggest() {
        startWithHeap(2, MIB / 2);
        while (keys < 1000 && fits(zab.counter("visits/" + keys).addAndGet(1))) {
            keys++;
        }
        assertThat(keys).isBetween(300, 500);
    }

    @Test
    void keyValueStoreAndRecipesShareAHeap() {
        startWithHeap(2, 16 * MIB);
        cluster.node(2).recipes.heap().shareWithStore(() -> MIB);
        cluster.advance(POLLS);
        assertThat(state.budget().limit()).isEqualTo(MIB);

        cluster.await(store.put("a", new byte[100_000]));
        assertThat(cluster.node(2).recipes.heap().storeLimit()).isEqualTo(2 * MIB - state.footprint());
    }

    @Test
    void fullNodeKeepsItsHoldAcrossARestoreAndServesNothingAfterAFailedOne() throws IOException {
        startWithHeap(2, 8 * MIB);
        var hold = cluster.await(cluster.zab(2).lock("lock").acquire());
        fill("");
        cluster.node(2).catchUpBySnapshot();
        byte[] snapshot = cluster.node(1).snapshot();
        assertThat(cluster.node(2).snapshot()).isEqualTo(snapshot);
        assertThat(hold.isValid()).isTrue();

        assertThatThrownBy(() -> cluster.node(2)
                        .recipes
                        .restore(new DataInputStream(new ByteArrayInputStream(snapshot, 0, 1000))))
                .isInstanceOf(IOException.class);
        assertThat(cluster.zab(2).config().getLocal("0")).isCompletedExceptionally();
    }

    @Test
    void keysOfLocksAndRegistrationsUseABoundedReserve() {
        startWithHeap(2, 8 * MIB);
        set(new BudgetCommand.SetBudget(0));

        assertThat(List.of(".locks/mail:a", "shedlock/locks/a", "mail:shedlock/locks/a", "mail:shedlock/clock"))
                .allMatch(key -> fits(store.put(key, new byte[50])));
        assertThat(fits(store.register("mail:instance", new byte[1000]).registered()))
                .isTrue();
        assertThat(fits(store.txn()
                        .put(".locks/b", new byte[1])
                        .put("data", new byte[1])
                        .commit()))
                .isFalse();
        fill(".locks/");
        assertThat(fits(zab.lock("lock").acquire())).isTrue();
    }
}
